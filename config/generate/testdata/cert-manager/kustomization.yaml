resources:
  - ../../../default
components:
  - ../../../cert-manager
