# Prometheus's configuration for the cluster of ./up.
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: slotmesh
    scrape_interval: 5s
    static_configs:
      - targets:
          - 127.0.0.1:37000
          - 127.0.0.1:37001
          - 127.0.0.1:37002
          - 127.0.0.1:37003
          - 127.0.0.1:37004
          - 127.0.0.1:37005
