# Inputs of TestStoredDigestsAreThoseOfTheRelease. 1600aa5e-digests.txt has what the code of that commit gave for them.
- name: settings
  values:
    global:
      time_zone: Mars
      smtp: {enabled: true, port: 465, tls: true, starttls_auto: true, openssl_verify_mode: full}
      appConfig:
        ldap: {servers: {main: {host: ldap, base: dc=example, uid: uid, encryption: starttls, user_filter: admins}}}
        sidekiq: {routingRules: [[urgency = high, default]]}
- name: a setting with a suggestion
  values: {global: {time_zone: Europe/Berln}}
- name: a setting from a Secret
  secret: 'global: {time_zone: Mars}'
- name: one Secret key in two formats
  spec: {objectStorage: {connectionSecretRef: {name: gitlab-object-storage}}}
  values: {registry: {enabled: true, storage: {secret: gitlab-object-storage, key: connection}}}
- name: Pages without a store
  values: {global: {pages: {enabled: true, objectStore: {enabled: false}}}}
- name: components of different minors
  values: {gitlab: {webservice: {image: {tag: v19.1.0}}, sidekiq: {image: {tag: v19.5.0}}}}
- name: a field that needs a later chart
  spec: {networking: {gatewayClass: {name: envoy}}}
- name: a window with three errors
  spec: {upgrade: {window: {schedule: TZ=UTC 0 2 * * *, duration: 0m, timeZone: Mars}}}
- name: 'the schedule every Saturday'
  spec: {upgrade: {window: {schedule: 'every Saturday', duration: 1h}}}
- name: 'the schedule 0 2 30 2 *'
  spec: {upgrade: {window: {schedule: '0 2 30 2 *', duration: 1h}}}
- name: 'the schedule 0 2 1 * SAT#1'
  spec: {upgrade: {window: {schedule: '0 2 1 * SAT#1', duration: 1h}}}
- name: 'the schedule 0 2 * * SAT#7'
  spec: {upgrade: {window: {schedule: '0 2 * * SAT#7', duration: 1h}}}
- name: a backup without storage
  spec: {upgrade: {backup: {enabled: true}}}
  values: {gitlab: {toolbox: {backups: {objectStorage: {backend: s3}}}}}
- name: arguments of a backup
  spec:
    upgrade:
      backup:
        enabled: true
        extraArgs: [--cleanup, --restore, lfs, --skip=lfs, --skip, db, --s3tool, aws, --backend, S3, --maximum-backups, '0', --skip]
- name: skipped objects
  skipped: true
- name: skipped objects that a Secret names
  skipped: true
  secret: 'extraResources: [{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: hidden}}]'
- name: skipped objects with a name that is masked
  skipped: true
  values:
    global: {smtp: {password: correct-horse-battery}}
    extraResources: [{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: correct-horse-battery}}]
- name: an invalid object from a Secret
  secret: 'extraResources: [{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {port: 80}}]'
- name: an object twice
  values:
    extraResources:
      - apiVersion: v1
        kind: ConfigMap
        metadata: {name: a}
      - apiVersion: v1
        kind: ConfigMap
        metadata: {name: a}
- name: objects outside the release
  values:
    extraResources:
      - apiVersion: v1
        kind: ConfigMap
        metadata: {name: a, namespace: other}
      - apiVersion: v1
        kind: Namespace
        metadata: {name: b}
      - apiVersion: apps.gitlab.com/v2alpha1
        kind: Siphon
        metadata: {name: c}
      - apiVersion: gateway.networking.k8s.io/v1
        kind: GatewayClass
        metadata: {name: d}
      - apiVersion: gateway.networking.k8s.io/v1
        kind: GatewayClass
        metadata: {name: gitlab.instance}
        spec: {parametersRef: {namespace: other}}
- name: objects for Envoy Gateway
  values:
    extraResources:
      - apiVersion: gateway.envoyproxy.io/v1alpha1
        kind: EnvoyExtensionPolicy
        metadata: {name: a}
      - apiVersion: gateway.envoyproxy.io/v1alpha1
        kind: EnvoyPatchPolicy
        metadata: {name: b}
        spec: {jsonPatches: [{operation: {path: /other}}]}
      - apiVersion: gateway.envoyproxy.io/v1alpha1
        kind: EnvoyProxy
        metadata: {name: c}
        spec: {bootstrap: {value: own}}
      - apiVersion: gateway.envoyproxy.io/v1alpha1
        kind: EnvoyProxy
        metadata: {name: d}
        spec: {provider: {kubernetes: {envoyDeployment: {container: {image: own}}}}}
      - apiVersion: gateway.envoyproxy.io/v1alpha1
        kind: EnvoyProxy
        metadata: {name: e}
        spec: {provider: {kubernetes: {envoyDeployment: {pod: {annotations: {team: a}}}}}}
- name: objects for other controllers
  values:
    extraResources:
      - apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: a}
        spec: {namespaceSelector: {any: true}}
      - apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: b}
        spec: {endpoints: [{bearerTokenFile: /token}]}
      - apiVersion: app.k8s.io/v1beta1
        kind: Application
        metadata: {name: c}
        spec: {addOwnerRef: true}
      - apiVersion: keda.sh/v1alpha1
        kind: ScaledObject
        metadata: {name: d}
        spec: {triggers: [{authenticationRef: {kind: ClusterTriggerAuthentication}}]}
      - apiVersion: traefik.io/v1alpha1
        kind: IngressRouteTCP
        metadata: {name: e}
        spec: {routes: [{services: [{name: ssh, namespace: other}]}]}
      - apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata: {name: f, annotations: {example.com/server-snippet: own}}
        spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}
- name: unknown and malformed fields
  values:
    extraResources:
      - apiVersion: v1
        kind: ConfigMap
        metadata: {name: a}
        dta: {a: b}
      - apiVersion: v1
        kind: ConfigMap
        metadata: {name: b}
        something: here
      - apiVersion: v1
        kind: ConfigMap
        metadata: {name: c}
        data: [a]
      - apiVersion: v1
        kind: ConfigMap
        metadata: {name: d}
        binaryData: {a: plain text}
      - apiVersion: v1
        kind: ConfigMap
        metadata: {name: e}
        immutable: maybe
- name: names and labels
  values:
    extraResources:
      - apiVersion: v1
        kind: ConfigMap
        metadata: {name: Upper}
      - apiVersion: v1
        kind: ConfigMap
        metadata: {name: b, labels: {team: two words}}
      - apiVersion: v1
        kind: ConfigMap
        metadata: {name: c, labels: {two words: a}}
      - apiVersion: v1
        kind: ConfigMap
        metadata: {name: d, labels: {long: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}}
- name: invalid Services
  values:
    extraResources:
      - apiVersion: v1
        kind: Service
        metadata: {name: a}
        spec: {type: Public, ports: [{port: 80}]}
      - apiVersion: v1
        kind: Service
        metadata: {name: b}
        spec: {ports: [{port: 70000, targetPort: 80}]}
      - apiVersion: v1
        kind: Service
        metadata: {name: c}
        spec: {type: ClusterIP}
      - apiVersion: v1
        kind: Service
        metadata: {name: d}
        spec: {ports: [{port: 80, nodePort: 30080}]}
      - apiVersion: v1
        kind: Service
        metadata: {name: e}
        spec: {ports: [{name: web, port: 80}, {name: web, port: 81}]}
- name: invalid Pods
  values:
    extraResources:
      - apiVersion: v1
        kind: Pod
        metadata: {name: a}
        spec: {containers: [{name: a, image: a, volumeMounts: [{name: data, mountPath: /data}]}]}
      - apiVersion: v1
        kind: Pod
        metadata: {name: b}
        spec: {containers: [{name: a, image: a, env: [{name: A}, {name: A}]}]}
      - apiVersion: v1
        kind: Pod
        metadata: {name: c}
        spec: {containers: [{name: a, image: a, resources: {limits: {memory: 1GB}}}]}
      - apiVersion: v1
        kind: Pod
        metadata: {name: d}
        spec: {containers: [{name: a, image: a, lifecycle: {stopSignal: SIGTERM}}]}
- name: types of a custom resource
  values:
    extraResources:
      - apiVersion: example.com/v1
        kind: Widget
        metadata: {name: a}
        spec: {title: 5, count: many, ratio: [1], enabled: 1.5, tags: {a: b}, owner: true}
- name: bounds of a custom resource
  values:
    extraResources:
      - apiVersion: example.com/v1
        kind: Widget
        metadata: {name: a}
        spec: {title: too long, count: 0, tags: [a, b, c], code: UPPER}
- name: enums of a custom resource
  values:
    extraResources:
      - apiVersion: example.com/v1
        kind: Widget
        metadata: {name: a}
        spec: {colour: gren, shape: square}
- name: formats of a custom resource
  values:
    extraResources:
      - apiVersion: example.com/v1
        kind: Widget
        metadata: {name: a}
        spec: {content: plain text, since: today, count: 3000000000}
- name: empty and repeated fields of a custom resource
  values:
    extraResources:
      - apiVersion: example.com/v1
        kind: Widget
        metadata: {name: a}
        spec: {title: '', owner: {}, tags: [a, a]}
- name: rules of a custom resource
  values:
    extraResources:
      - apiVersion: example.com/v1
        kind: Widget
        metadata: {name: a}
        spec: {even: 1, odd: 2, timeout: 1d}
- name: unknown fields of a custom resource
  values:
    extraResources:
      - apiVersion: example.com/v1
        kind: Widget
        metadata: {name: a}
        spec: {color: red, something: here, name: a, owner: {name: a, ratio: 1}}
- name: a version that the CRD does not serve
  values:
    extraResources:
      - apiVersion: example.com/v2
        kind: Widget
        metadata: {name: a}
