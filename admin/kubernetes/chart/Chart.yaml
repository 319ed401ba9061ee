apiVersion: v2
name: slotmesh
description: A slotmesh cluster that forms, heals and scales by itself
type: application
version: 0.3.0
appVersion: 0.3.0
