package changes_test

import (
	"slices"
	"strings"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// referencePair is an object, and another that refers to it. The tests in resolving_test.go replace NAME in both,
// then delete or rename one side, and expect a finding if the reference breaks.
type referencePair struct {
	name      string
	provider  string // The manifest that provides NAME.
	generator string // The field of a kustomization that generates the provider instead.
	user      string // The manifest that refers to NAME.

	fluxOnly           bool // The pair has resources of Flux.
	fixedName          bool // A namePrefix would rename the provider without the reference.
	mayComeWithCluster bool // A reference to a name that no file has is no mistake.
}

// referencePairs returns the pairs for all tested kinds of reference.
func referencePairs() []referencePair {
	return slices.Concat(kubernetesPairs(), addOnPairs(), admissionPairs(), gitOpsPairs())
}

var (
	namedConfigMap  = ConfigMap{Name: "NAME", Namespace: "web", Data: "a: b"}.YAML()
	namedSecret     = Object{Kind: "Secret", Name: "NAME", Namespace: "web", Body: "stringData: {a: b}"}.YAML()
	mountsConfigMap = deploymentWithVolume("configMap: {name: NAME}")
	mountsSecret    = deploymentWithVolume("secret: {secretName: NAME}")
)

// kubernetesPairs are references to built-in kinds.
func kubernetesPairs() []referencePair {
	const rbacAPI = "rbac.authorization.k8s.io/v1"
	service := Object{Kind: "Service", Name: "NAME", Namespace: "web", Body: "spec: {ports: [{port: 80}]}"}.YAML()

	return []referencePair{
		{
			name:     "ConfigMap",
			provider: namedConfigMap,
			user:     mountsConfigMap,
		},
		{
			name:     "Secret",
			provider: namedSecret,
			user:     mountsSecret,
		},
		{
			name:      "configMapGenerator",
			generator: "configMapGenerator",
			user:      mountsConfigMap,
		},
		{
			name:      "secretGenerator",
			generator: "secretGenerator",
			user:      mountsSecret,
		},
		{
			name:      "pull Secret",
			generator: "secretGenerator",
			user:      deploymentWith("imagePullSecrets: [{name: NAME}]"),
		},
		{
			name:      "TLS Secret",
			generator: "secretGenerator",
			user:      ingressWith("tls: [{secretName: NAME}]"),
		},
		{
			name:     "ServiceAccount",
			provider: Object{Kind: "ServiceAccount", Name: "NAME", Namespace: "web"}.YAML(),
			user:     deploymentWith("serviceAccountName: NAME"),
		},
		{
			name:     "claim",
			provider: Claim{Name: "NAME", Namespace: "web"}.YAML(),
			user:     deploymentWithVolume("persistentVolumeClaim: {claimName: NAME}"),
		},
		{
			name:     "Service",
			provider: service,
			user:     ingressWith("defaultBackend: {service: {name: NAME, port: {number: 80}}}"),
		},
		{
			name:     "headless Service",
			provider: service,
			user: Workload{
				Kind:      "StatefulSet",
				Name:      "db",
				Namespace: "web",
				AppLabel:  "db",
				Image:     "db:1",
				Spec:      "serviceName: NAME",
			}.YAML(),
			fixedName: true,
		},
		{
			name: "PriorityClass",
			provider: Object{
				APIVersion: "scheduling.k8s.io/v1",
				Kind:       "PriorityClass",
				Name:       "NAME",
				Body:       "value: 1",
			}.YAML(),
			user:               deploymentWith("priorityClassName: NAME"),
			mayComeWithCluster: true,
		},
		{
			name: "IngressClass",
			provider: Object{
				APIVersion: "networking.k8s.io/v1",
				Kind:       "IngressClass",
				Name:       "NAME",
				Body:       "spec: {controller: example.com/a}",
			}.YAML(),
			user:      ingressWith("ingressClassName: NAME"),
			fixedName: true,
		},
		{
			name:     "Role",
			provider: Object{APIVersion: rbacAPI, Kind: "Role", Name: "NAME", Namespace: "web"}.YAML(),
			user: Object{
				APIVersion: rbacAPI,
				Kind:       "RoleBinding",
				Name:       "readers",
				Namespace:  "web",
				Body:       "roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: NAME}",
			}.YAML(),
		},
		{
			name:     "scale target",
			provider: PodOwner{Kind: "Deployment", Name: "NAME", Namespace: "web"}.YAML(),
			user: Object{
				APIVersion: "autoscaling/v2",
				Kind:       "HorizontalPodAutoscaler",
				Name:       "scaler",
				Namespace:  "web",
				Body: "spec: {maxReplicas: 2, " +
					"scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: NAME}}",
			}.YAML(),
		},
		{
			name:               "Namespace",
			provider:           Namespace("NAME"),
			user:               Object{Kind: "ConfigMap", Name: "tenant", Namespace: "NAME"}.YAML(),
			fixedName:          true,
			mayComeWithCluster: true,
		},
		{
			name:     "CRD",
			provider: DiskCRD{Group: "NAME.example.com"}.YAML(),
			user: Object{
				APIVersion: "NAME.example.com/v1",
				Kind:       "Disk",
				Name:       "first",
				Namespace:  "web",
				Body:       "spec: {zone: a}",
			}.YAML(),
			fixedName:          true,
			mayComeWithCluster: true,
		},
	}
}

// addOnPairs are references to the resources of common add-ons, or to the Secrets that those create.
func addOnPairs() []referencePair {
	const gatewayAPI = "gateway.networking.k8s.io/v1"
	certificate := func(secret, issuer string) string {
		return Object{
			APIVersion: "cert-manager.io/v1",
			Kind:       "Certificate",
			Name:       "site",
			Namespace:  "web",
			Body:       "spec: {secretName: " + secret + ", issuerRef: {kind: ClusterIssuer, name: " + issuer + "}}",
		}.YAML()
	}
	issuer := Object{
		APIVersion: "cert-manager.io/v1",
		Kind:       "ClusterIssuer",
		Name:       "NAME",
		Body:       "spec: {selfSigned: {}}",
	}.YAML()
	externalSecret := func(name, store string) string {
		return Object{
			APIVersion: "external-secrets.io/v1",
			Kind:       "ExternalSecret",
			Name:       name,
			Namespace:  "web",
			Body: "spec: {secretStoreRef: {kind: SecretStore, name: " + store +
				"}, dataFrom: [{extract: {key: a}}]}",
		}.YAML()
	}

	return []referencePair{
		{
			name: "Gateway",
			provider: Object{
				APIVersion: gatewayAPI,
				Kind:       "Gateway",
				Name:       "NAME",
				Namespace:  "web",
				Body:       "spec: {gatewayClassName: istio, listeners: [{name: http, port: 80, protocol: HTTP}]}",
			}.YAML(),
			user: Object{
				APIVersion: gatewayAPI,
				Kind:       "HTTPRoute",
				Name:       "site",
				Namespace:  "web",
				Body:       "spec: {parentRefs: [{name: NAME}]}",
			}.YAML(),
			fixedName: true,
		},
		{
			name:      "ClusterIssuer",
			provider:  issuer,
			user:      certificate("site", "NAME"),
			fixedName: true,
		},
		{
			name:     "issuer of an Ingress",
			provider: issuer,
			user: Object{
				APIVersion:  "networking.k8s.io/v1",
				Kind:        "Ingress",
				Name:        "site",
				Annotations: "cert-manager.io/cluster-issuer: NAME",
				Namespace:   "web",
				Body:        "spec: {rules: [{host: example.com}]}",
			}.YAML(),
			fixedName: true,
		},
		{
			name: "SecretStore",
			provider: Object{
				APIVersion: "external-secrets.io/v1",
				Kind:       "SecretStore",
				Name:       "NAME",
				Namespace:  "web",
				Body:       "spec: {}",
			}.YAML(),
			user:      externalSecret("login", "NAME"),
			fixedName: true,
		},
		{
			name:      "ExternalSecret",
			provider:  externalSecret("NAME", "vault"),
			user:      mountsSecret,
			fixedName: true,
		},
		{
			name: "SealedSecret",
			provider: Object{
				APIVersion: "bitnami.com/v1alpha1",
				Kind:       "SealedSecret",
				Name:       "NAME",
				Namespace:  "web",
				Body:       "spec: {encryptedData: {a: b}}",
			}.YAML(),
			user:      mountsSecret,
			fixedName: true,
		},
		{
			name:      "Certificate",
			provider:  certificate("NAME", "acme"),
			user:      mountsSecret,
			fixedName: true,
		},
		{
			name: "operator's Secret",
			provider: Object{
				APIVersion: "postgresql.cnpg.io/v1",
				Kind:       "Cluster",
				Name:       "NAME",
				Namespace:  "web",
				Body:       "spec: {instances: 1}",
			}.YAML(),
			user:      deploymentWithVolume("secret: {secretName: NAME-app}"),
			fixedName: true,
		},
	}
}

// admissionPairs are the references of a ValidatingAdmissionPolicyBinding.
func admissionPairs() []referencePair {
	const admissionAPI = "admissionregistration.k8s.io/v1"
	policy := func(name, spec string) string {
		return Object{
			APIVersion: admissionAPI,
			Kind:       "ValidatingAdmissionPolicy",
			Name:       name,
			Body: "spec: {validations: [{expression: 'true'}], " +
				"matchConstraints: {resourceRules: " +
				"[{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}]}, " +
				spec +
				"}",
		}.YAML()
	}
	binding := func(policy, spec string) string {
		return Object{
			APIVersion: admissionAPI,
			Kind:       "ValidatingAdmissionPolicyBinding",
			Name:       "rule",
			Body:       "spec: {policyName: " + policy + ", validationActions: [Deny], " + spec + "}",
		}.YAML()
	}
	policyWithParameter := func(action string) string {
		return deploymentWith("") + policy("rule", "paramKind: {apiVersion: v1, kind: ConfigMap}") +
			binding("rule", "paramRef: {name: NAME, namespace: web, parameterNotFoundAction: "+action+"}")
	}

	return []referencePair{
		{
			name:      "policy",
			provider:  policy("NAME", ""),
			user:      binding("NAME", ""),
			fixedName: true,
		},
		{
			name:      "required parameter",
			provider:  namedConfigMap,
			user:      policyWithParameter("Deny"),
			fixedName: true,
		},
		{
			name:      "optional parameter",
			provider:  namedConfigMap,
			user:      policyWithParameter("Allow"),
			fixedName: true,
		},
	}
}

// gitOpsPairs are the references of the resources of Flux and Argo CD.
func gitOpsPairs() []referencePair {
	const (
		ownSourceRef = "sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}"
		substitutes  = "postBuild: {substituteFrom: [{kind: ConfigMap, name: NAME}]}"
	)
	gitRepository := func(name, spec string) string {
		return Object{
			APIVersion: "source.toolkit.fluxcd.io/v1",
			Kind:       "GitRepository",
			Name:       name,
			Namespace:  "web",
			Body:       "spec: {interval: 1m, url: 'https://git.example.com/fleet.git', " + spec + "}",
		}.YAML()
	}
	kustomization := func(name, spec string) string {
		return Object{
			APIVersion: "kustomize.toolkit.fluxcd.io/v1",
			Kind:       "Kustomization",
			Name:       name,
			Namespace:  "web",
			Body:       "spec: {interval: 1m, prune: false, " + spec + "}",
		}.YAML()
	}

	return []referencePair{
		{
			name:      "source",
			provider:  gitRepository("NAME", ""),
			user:      kustomization("first", "path: ./first, sourceRef: {kind: GitRepository, name: NAME}"),
			fluxOnly:  true,
			fixedName: true,
		},
		{
			name:      "source's Secret",
			provider:  namedSecret,
			user:      gitRepository("mirror", "secretRef: {name: NAME}"),
			fluxOnly:  true,
			fixedName: true,
		},
		{
			name:      "variables",
			provider:  namedConfigMap,
			user:      kustomization("first", "path: ./first, "+ownSourceRef+", "+substitutes),
			fluxOnly:  true,
			fixedName: true,
		},
		{
			name:      "generated variables",
			generator: "configMapGenerator",
			user:      kustomization("first", "path: ./first, "+ownSourceRef+", "+substitutes),
			fluxOnly:  true,
			fixedName: true,
		},
		{
			name:      "dependency",
			provider:  kustomization("NAME", "path: ./second, "+ownSourceRef),
			user:      kustomization("first", "path: ./first, "+ownSourceRef+", dependsOn: [{name: NAME}]"),
			fluxOnly:  true,
			fixedName: true,
		},
		{
			name: "AppProject",
			provider: Object{
				APIVersion: "argoproj.io/v1alpha1",
				Kind:       "AppProject",
				Name:       "NAME",
				Namespace:  "argocd",
				Body:       "spec: {sourceRepos: ['*'], destinations: [{name: '*', namespace: '*'}]}",
			}.YAML(),
			user:      strings.Replace(pruningApplication("first", "first"), "project: default", "project: NAME", 1),
			fixedName: true,
		},
	}
}

// deploymentWith returns a Deployment with further fields of its pod.
func deploymentWith(podSpec string) string {
	return PodOwner{Kind: "Deployment", Name: "server", Namespace: "web", PodSpec: podSpec}.YAML()
}

// deploymentWithVolume returns a Deployment with one volume.
func deploymentWithVolume(volume string) string {
	return deploymentWith("volumes: [{name: v, " + volume + "}]")
}

// ingressWith returns an Ingress with further fields of its spec.
func ingressWith(spec string) string {
	return Object{
		APIVersion: "networking.k8s.io/v1",
		Kind:       "Ingress",
		Name:       "site",
		Namespace:  "web",
		Body:       "spec: {rules: [{host: example.com}], " + spec + "}",
	}.YAML()
}
