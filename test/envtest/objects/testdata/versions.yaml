# Small objects that use what changed in Kubernetes' validation from 1.30 on, and the common fields around that.
# Items of pods are merged into the pod template of a Deployment, and items of containers into its container.
pods:
  - {hostUsers: false}
  - {hostUsers: false, hostNetwork: true}
  - {hostnameOverride: web.example.com}
  - {hostname: web, subdomain: shop, setHostnameAsFQDN: true}
  - {resources: {limits: {cpu: 1, memory: 1Gi}, requests: {cpu: 1}}}
  - {resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}]}
  - {resourceClaims: [{name: gpu, source: {resourceClaimName: gpu}}]}
  - {schedulingGates: [{name: example.com/wait}], readinessGates: [{conditionType: example.com/ready}]}
  - {schedulingGroup: {podGroupName: a}}
  - {securityContext: {supplementalGroupsPolicy: Strict}}
  - {securityContext: {seLinuxChangePolicy: Recursive}}
  - {securityContext: {seLinuxChangePolicy: MountOption}}
  - {securityContext: {runAsUser: 1, fsGroup: 1, fsGroupChangePolicy: Always, appArmorProfile: {type: RuntimeDefault}, sysctls: [{name: net.core.somaxconn, value: "1"}]}}
  - {hostNetwork: true, securityContext: {sysctls: [{name: net.core.somaxconn, value: "1"}]}}
  - {dnsPolicy: None, dnsConfig: {nameservers: [10.0.0.1], searches: [example.com.], options: [{name: ndots, value: "2"}]}}
  - {dnsConfig: {searches: [_tcp.example.com]}}
  - {dnsConfig: {searches: [.]}}
  - {hostAliases: [{ip: 10.0.0.1, hostnames: [db]}]}
  - {hostAliases: [{ip: 010.0.0.1, hostnames: [db]}]}
  - {os: {name: linux}, priorityClassName: high, serviceAccountName: web, nodeName: a, schedulerName: b, terminationGracePeriodSeconds: 5}
  - {tolerations: [{key: a, operator: Equal, value: b, effect: NoExecute, tolerationSeconds: 5}], nodeSelector: {disk: ssd}}
  - {tolerations: [{key: a, operator: Gt, value: "5"}]}
  - affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: In, values: [b]}]}]}}}
  - affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: a, operator: In, values: [b]}]}}]}}
  - affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, labelSelector: {matchExpressions: [{key: a, operator: In, values: [b]}]}}]}}
  - affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, labelSelector: {}, matchLabelKeys: [a], mismatchLabelKeys: [b]}]}}
  - topologySpreadConstraints: [{maxSkew: 1, minDomains: 2, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor, labelSelector: {matchLabels: {a: b}}, matchLabelKeys: [c]}]
  - topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {a: b}}, matchLabelKeys: [a]}]
  - {volumes: [{name: a, image: {reference: "a:1", pullPolicy: Always}}]}
  - {volumes: [{name: a, emptyDir: {medium: Memory, sizeLimit: 1Gi}}, {name: b, hostPath: {path: /a, type: Directory}}]}
  - {volumes: [{name: a, emptyDir: {mode: 448}}]}
  - {volumes: [{name: a, configMap: {name: a, defaultMode: 256, items: [{key: a, path: b}]}}, {name: b, secret: {secretName: a}}]}
  - {volumes: [{name: a, secret: {secretName: a, defaultUser: 1}}]}
  - {volumes: [{name: a, projected: {sources: [{serviceAccountToken: {path: token, expirationSeconds: 600}}, {configMap: {name: a}}]}}]}
  - {volumes: [{name: a, projected: {sources: [{configMap: {name: a}, secret: {name: a}}]}}]}
  - {volumes: [{name: a, projected: {sources: [{clusterTrustBundle: {name: a, path: b}}]}}]}
  - {volumes: [{name: a, projected: {sources: [{podCertificate: {signerName: example.com/a, keyType: ED25519, credentialBundlePath: b}}]}}]}
  - {volumes: [{name: a, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, volumeAttributesClassName: fast}}}}]}
  - {volumes: [{name: a, gitRepo: {repository: a}}, {name: b, csi: {driver: example.com}}, {name: c, nfs: {server: a, path: /b}}]}
  - {initContainers: [{name: side, image: a, restartPolicy: Always, readinessProbe: {tcpSocket: {port: 1}}}]}
  - {initContainers: [{name: init, image: a, restartPolicy: Never}]}
  - {initContainers: [{name: init, image: a, resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}]}]}
containers:
  - {env: [{name: A, value: b}, {name: B, valueFrom: {fieldRef: {fieldPath: status.hostIPs}}}], envFrom: [{prefix: A_, configMapRef: {name: a}}]}
  - {env: [{name: "Logging:Level", value: b}]}
  - {env: [{name: A, valueFrom: {fileKeyRef: {volumeName: data, path: a, key: B}}}]}
  - {env: [{name: A, valueFrom: {resourceFieldRef: {resource: limits.cpu, divisor: 1m}}}, {name: B, valueFrom: {secretKeyRef: {name: a, key: b}}}]}
  - {restartPolicy: Always}
  - {restartPolicy: Never, restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [42]}}]}
  - {restartPolicy: Never, restartPolicyRules: [{action: RestartAllContainers, exitCodes: {operator: In, values: [42]}}]}
  - {resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}]}
  - {resources: {limits: {cpu: 1, memory: 1Gi, hugepages-2Mi: 4Mi}, requests: {cpu: 1}}}
  - {resources: {claims: [{name: gpu}]}}
  - {lifecycle: {preStop: {sleep: {seconds: 5}}, postStart: {exec: {command: [a]}}}}
  - {lifecycle: {stopSignal: SIGUSR1}}
  - {securityContext: {procMount: Unmasked}}
  - {securityContext: {procMount: Default, allowPrivilegeEscalation: false, capabilities: {add: [CAP_SYS_ADMIN]}}}
  - {securityContext: {privileged: true, seccompProfile: {type: RuntimeDefault}, runAsGroup: 1}}
  - {volumeMounts: [{name: data, mountPath: /a, subPath: b, readOnly: true, recursiveReadOnly: Enabled, mountPropagation: None}]}
  - {volumeMounts: [{name: data, mountPath: /a, bindMountOptions: [noexec]}]}
  - {ports: [{name: http, containerPort: 80, hostPort: 80, hostIP: 10.0.0.1, protocol: TCP}]}
  - {livenessProbe: {httpGet: {path: /, port: 80, scheme: HTTP}, periodSeconds: 5, terminationGracePeriodSeconds: 5}, startupProbe: {grpc: {port: 81}}}
  - {readinessProbe: {httpGet: {port: 80, protocol: HTTP2}}}
objects:
  - {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {ports: [{name: a, port: 80, targetPort: http, appProtocol: h2c}], trafficDistribution: PreferClose}}
  - {apiVersion: v1, kind: Service, metadata: {name: 3d}, spec: {ports: [{port: 80}]}}
  - {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {ports: [{port: 80}], trafficDistribution: PreferSameNode}}
  - {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: LoadBalancer, ports: [{port: 10250}]}}
  - {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: LoadBalancer, ports: [{port: 80}], externalIPs: [192.0.2.1], loadBalancerSourceRanges: [10.0.0.0/8]}}
  - {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: ExternalName, externalName: db.example.com}}
  - {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {clusterIP: None, sessionAffinity: ClientIP}}
  - {apiVersion: v1, kind: ConfigMap, metadata: {name: a, labels: {a: b}, finalizers: [example.com/a]}, data: {a: b}}
  - {apiVersion: v1, kind: Secret, metadata: {name: a}, type: Opaque, stringData: {a: b}}
  - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: a}, spec: {accessModes: [ReadWriteOncePod], resources: {requests: {storage: 1Gi}}, volumeAttributesClassName: fast}}
  - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: a}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, dataSourceRef: {apiGroup: example.com, kind: A, name: a}}}
  - apiVersion: v1
    kind: PersistentVolume
    metadata: {name: a}
    spec:
      {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, local: {path: /a}, nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: In, values: [b]}]}]}}}
  - {apiVersion: v1, kind: ResourceQuota, metadata: {name: a}, spec: {hard: {pods: 1}, scopes: [BestEffort]}}
  - {apiVersion: v1, kind: ResourceQuota, metadata: {name: a}, spec: {hard: {persistentvolumeclaims: 1}, scopes: [VolumeAttributesClass]}}
  - {apiVersion: v1, kind: LimitRange, metadata: {name: a}, spec: {limits: [{type: Container, max: {cpu: 2}, default: {cpu: 1}}]}}
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: db}
    spec:
      serviceName: db
      ordinals: {start: 1}
      updateStrategy: {rollingUpdate: {partition: 1, maxUnavailable: 2}}
      selector: {matchLabels: {a: b}}
      template: {metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: a}]}}
      volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
  - apiVersion: batch/v1
    kind: Job
    metadata: {name: a}
    spec:
      {completionMode: Indexed, completions: 2, backoffLimitPerIndex: 1, podReplacementPolicy: Failed, managedBy: example.com/a, successPolicy: {rules: [{succeededCount: 1}]},
        template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}
  - apiVersion: batch/v1
    kind: CronJob
    metadata: {name: a}
    spec: {schedule: "0 * * * *", timeZone: Etc/UTC, jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}}}
  - apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: a}
    spec:
      {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}, minReplicas: 1, maxReplicas: 2, behavior: {scaleUp: {stabilizationWindowSeconds: 5}},
        metrics: [{type: Object, object: {describedObject: {apiVersion: v1, kind: Service, name: a}, metric: {name: a}, target: {type: Value, value: 1}}}]}
  - {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: a}, spec: {scaleTargetRef: {kind: Deployment, name: a}, maxReplicas: 2}}
  - apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: a}
    spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}, maxReplicas: 2, behavior: {scaleUp: {tolerance: 50m}}}
  - {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: a}, spec: {minAvailable: 1, unhealthyPodEvictionPolicy: AlwaysAllow, selector: {matchLabels: {a: b}}}}
  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata: {name: a}
    spec: {ingressClassName: a, tls: [{hosts: [a.example.com], secretName: a}], rules: [{host: a.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: a, port: {number: 80}}}}]}}]}
  - apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: a}
    spec: {podSelector: {matchLabels: {a: b}}, ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}}], ports: [{port: 80, endPort: 90}]}]}
  - {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: a}, spec: {podSelector: {}, egress: [{to: [{ipBlock: {cidr: 10.0.0.1/8}}]}]}}
  - {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: a}, addressType: IPv4, endpoints: [{addresses: [10.0.0.1]}], ports: [{port: 80}]}
  - {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: a}, roleRef: {kind: Role, name: a}, subjects: [{kind: ServiceAccount, name: a}]}
  - {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: a}, rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]}
  - {apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: a}, spec: {leaseDurationSeconds: 5, strategy: OldestEmulationVersion}}
  - {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: a}, provisioner: example.com/a, reclaimPolicy: Retain, volumeBindingMode: Immediate}
  - {apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: example.com}, spec: {seLinuxMount: true, nodeAllocatableUpdatePeriodSeconds: 60}}
  - {apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: {name: a}, driverName: example.com, parameters: {a: b}}
  - {apiVersion: flowcontrol.apiserver.k8s.io/v1beta3, kind: PriorityLevelConfiguration, metadata: {name: a}, spec: {type: Limited, limited: {limitResponse: {type: Reject}}}}
