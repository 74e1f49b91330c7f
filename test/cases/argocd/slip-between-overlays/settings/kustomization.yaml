resources: [cm.yaml]
