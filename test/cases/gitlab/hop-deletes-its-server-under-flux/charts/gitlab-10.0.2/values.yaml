global:
  appConfig: {enableUsagePing: true}
  psql: {host: ""}
  redis: {host: ""}
  registry: {enabled: true, api: {host: ""}}
registry: {enabled: true}
