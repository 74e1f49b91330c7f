replicas: 1
tier: web
memory: 64Mi
greeting: hello
password: ""
service: {port: 80, headless: false}
uploads: {enabled: true, name: uploads, size: 2Gi, class: standard, keep: false, hook: false}
database: {enabled: true, size: 1Gi, service: database}
settings: {enabled: true, immutable: false}
migration: {enabled: false, tag: v1}
refuseUpgrade: false
