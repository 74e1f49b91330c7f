gatewayApiResources.class.controllerName: "gateway.envoyproxy.io/gatewayclass-controller"  # derived: spec.networking.envoyGatewayController.controllerName
gatewayApiResources.class.name: "gitlab.prod"  # derived: spec.networking.envoyGatewayController
gatewayApiResources.gateway.annotations["cert-manager.io/cluster-issuer"]: "letsencrypt"  # derived: spec.networking.envoyGatewayController.certManager.issuerRef.name
gitlab-runner.install: false  # Operator override: Operator override
global.edition: "ee"  # derived: operator default
global.gatewayApi.configureCertmanager: false  # derived: operator default
global.gatewayApi.configureEnvoy: true  # derived: spec.networking.envoyGatewayController
global.gatewayApi.enabled: true  # derived: spec.networking.envoyGatewayController
global.gatewayApi.installEnvoy: false  # Operator override: Operator override
global.registry.enabled: false  # derived: operator default
haproxy.install: false  # Operator override: Operator override
installCertmanager: false  # Operator override: Operator override
nginx-ingress.enabled: false  # Operator override: Operator override
nginx-ingress-geo.enabled: false  # Operator override: Operator override
registry.enabled: false  # derived: operator default
shared-secrets.provider: "controller"  # derived: operator default
shared-secrets.rbac.create: false  # derived: operator default
shared-secrets.securityContext.fsGroup: ""  # derived: operator default
shared-secrets.securityContext.runAsUser: ""  # derived: operator default
shared-secrets.serviceAccount.create: false  # derived: operator default
shared-secrets.serviceAccount.name: "gitlab-manager"  # derived: operator default
traefik.install: false  # Operator override: Operator override
