resources: [cm.yaml, old.yaml]
