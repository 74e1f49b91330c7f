package changes

import "strings"

// provision is an object that provides the name NAME, and one that refers to it as NAME.
type provision struct {
	provider, user string
	// generator is the field of a kustomization that makes the provider instead.
	generator string
	// fluxOnly marks the resources of Flux, and fixedName those that Kustomize cannot rename together with the reference.
	fluxOnly, fixedName bool
}

func provisions() map[string]provision {
	inWeb := func(apiVersion, kind, name, rest string) string {
		return Object(apiVersion, kind, name+", namespace: web", rest)
	}
	pod := func(spec string) string { return PodOf("Deployment", "server, namespace: web", spec) }
	mounts := func(volume string) string { return pod("volumes: [{name: v, " + volume + "}]") }
	readsMap, readsSecret := mounts("configMap: {name: NAME}"), mounts("secret: {secretName: NAME}")
	settings, secret := InWeb("ConfigMap", "NAME", "data: {a: b}"), InWeb("Secret", "NAME", "stringData: {a: b}")
	service := InWeb("Service", "NAME", "spec: {ports: [{port: 80}]}")
	ingress := func(metadata, spec string) string {
		return inWeb("networking.k8s.io/v1", "Ingress", "site"+metadata, "spec: {rules: [{host: example.com}], "+spec+"}")
	}
	certificate := func(secret, issuer string) string {
		return inWeb("cert-manager.io/v1", "Certificate", "site", "spec: {secretName: "+secret+", issuerRef: {kind: ClusterIssuer, name: "+issuer+"}}")
	}
	issuer := Object("cert-manager.io/v1", "ClusterIssuer", "NAME", "spec: {selfSigned: {}}")
	external := func(name, store string) string {
		return inWeb("external-secrets.io/v1", "ExternalSecret", name, "spec: {secretStoreRef: {kind: SecretStore, name: "+store+"}, dataFrom: [{extract: {key: a}}]}")
	}
	const admission, rbac, gateways = "admissionregistration.k8s.io/v1", "rbac.authorization.k8s.io/v1", "gateway.networking.k8s.io/v1"
	policy := func(name, spec string) string {
		return Object(admission, "ValidatingAdmissionPolicy", name, "spec: {validations: [{expression: 'true'}], matchConstraints: {resourceRules: "+
			"[{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}]}, "+spec+"}")
	}
	binding := func(policy, spec string) string {
		return Object(admission, "ValidatingAdmissionPolicyBinding", "rule", "spec: {policyName: "+policy+", validationActions: [Deny], "+spec+"}")
	}
	takes := func(action string) string {
		return pod("") + policy("rule", "paramKind: {apiVersion: v1, kind: ConfigMap}") +
			binding("rule", "paramRef: {name: NAME, namespace: web, parameterNotFoundAction: "+action+"}")
	}
	source := func(name, spec string) string {
		return inWeb("source.toolkit.fluxcd.io/v1", "GitRepository", name, "spec: {interval: 1m, url: 'https://git.example.com/fleet.git', "+spec+"}")
	}
	applies := func(name, folder, source, spec string) string {
		return inWeb("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name,
			"spec: {interval: 1m, prune: false, path: ./"+folder+", sourceRef: {kind: GitRepository, name: "+source+"}, "+spec+"}")
	}
	const own = "flux-system, namespace: flux-system"
	return map[string]provision{
		"ConfigMap":          {provider: settings, user: readsMap},
		"Secret":             {provider: secret, user: readsSecret},
		"configMapGenerator": {generator: "configMapGenerator", user: readsMap},
		"secretGenerator":    {generator: "secretGenerator", user: readsSecret},
		"pull Secret":        {generator: "secretGenerator", user: pod("imagePullSecrets: [{name: NAME}]")},
		"TLS Secret":         {generator: "secretGenerator", user: ingress("", "tls: [{secretName: NAME}]")},
		"ServiceAccount":     {provider: InWeb("ServiceAccount", "NAME", ""), user: pod("serviceAccountName: NAME")},
		"claim":              {provider: Claim("NAME, namespace: web", "1Gi", ""), user: mounts("persistentVolumeClaim: {claimName: NAME}")},
		"Service":            {provider: service, user: ingress("", "defaultBackend: {service: {name: NAME, port: {number: 80}}}")},
		"headless Service":   {provider: service, user: Workload("StatefulSet", "db, namespace: web", "db", "db:1", "serviceName: NAME"), fixedName: true},
		"PriorityClass":      {provider: Object("scheduling.k8s.io/v1", "PriorityClass", "NAME", "value: 1"), user: pod("priorityClassName: NAME")},
		"IngressClass": {
			provider: Object("networking.k8s.io/v1", "IngressClass", "NAME", "spec: {controller: example.com/a}"), user: ingress("", "ingressClassName: NAME"), fixedName: true,
		},
		"Role": {
			provider: inWeb(rbac, "Role", "NAME", ""), user: inWeb(rbac, "RoleBinding", "readers", "roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: NAME}"),
		},
		"scale target": {
			provider: PodOf("Deployment", "NAME, namespace: web", ""),
			user:     inWeb("autoscaling/v2", "HorizontalPodAutoscaler", "scaler", "spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: NAME}}"),
		},
		"Gateway": {
			provider: inWeb(gateways, "Gateway", "NAME", "spec: {gatewayClassName: istio, listeners: [{name: http, port: 80, protocol: HTTP}]}"),
			user:     inWeb(gateways, "HTTPRoute", "site", "spec: {parentRefs: [{name: NAME}]}"), fixedName: true,
		},
		"ClusterIssuer":        {provider: issuer, user: certificate("site", "NAME"), fixedName: true},
		"issuer of an Ingress": {provider: issuer, user: ingress(", annotations: {cert-manager.io/cluster-issuer: NAME}", ""), fixedName: true},
		"SecretStore":          {provider: inWeb("external-secrets.io/v1", "SecretStore", "NAME", "spec: {}"), user: external("login", "NAME"), fixedName: true},
		"ExternalSecret":       {provider: external("NAME", "vault"), user: readsSecret, fixedName: true},
		"SealedSecret":         {provider: inWeb("bitnami.com/v1alpha1", "SealedSecret", "NAME", "spec: {encryptedData: {a: b}}"), user: readsSecret, fixedName: true},
		"Certificate":          {provider: certificate("NAME", "acme"), user: readsSecret, fixedName: true},
		"operator's Secret": {
			provider: inWeb("postgresql.cnpg.io/v1", "Cluster", "NAME", "spec: {instances: 1}"), user: strings.Replace(readsSecret, "NAME", "NAME-app", 1), fixedName: true,
		},
		"policy":             {provider: policy("NAME", ""), user: binding("NAME", ""), fixedName: true},
		"required parameter": {provider: settings, user: takes("Deny"), fixedName: true},
		"optional parameter": {provider: settings, user: takes("Allow"), fixedName: true},
		"source":             {provider: source("NAME", ""), user: applies("first", "first", "NAME", ""), fluxOnly: true, fixedName: true},
		"source's Secret":    {provider: secret, user: source("mirror", "secretRef: {name: NAME}"), fluxOnly: true, fixedName: true},
		"variables": {
			provider: settings, user: applies("first", "first", own, "postBuild: {substituteFrom: [{kind: ConfigMap, name: NAME}]}"), fluxOnly: true, fixedName: true,
		},
		"generated variables": {
			generator: "configMapGenerator", user: applies("first", "first", own, "postBuild: {substituteFrom: [{kind: ConfigMap, name: NAME}]}"), fluxOnly: true, fixedName: true,
		},
		"dependency": {
			provider: applies("NAME", "second", own, ""), user: applies("first", "first", own, "dependsOn: [{name: NAME}]"), fluxOnly: true, fixedName: true,
		},
		"Namespace": {provider: Object("v1", "Namespace", "NAME", ""), user: Object("v1", "ConfigMap", "tenant, namespace: NAME", ""), fixedName: true},
		"AppProject": {
			provider: Object("argoproj.io/v1alpha1", "AppProject", "NAME, namespace: argocd", "spec: {sourceRepos: ['*'], destinations: [{name: '*', namespace: '*'}]}"),
			user:     strings.Replace(Application("first", "first", prune), "project: default", "project: NAME", 1), fixedName: true,
		},
		"CRD": {provider: CRD("NAME.example.com", ""), user: inWeb("NAME.example.com/v1", "Disk", "first", "spec: {zone: a}"), fixedName: true},
	}
}
