apiVersion: v2
name: slotmesh
description: A slotmesh cluster that forms, heals and scales by itself
type: application
version: 0.1.0
appVersion: 0.1.0
