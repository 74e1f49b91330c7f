package crosscheck_test

import (
	"fmt"
	"strings"
	"testing"
)

// An object may be created outside the repository, so its absence alone is no problem.
// All objects are in the namespace "shop" unless they name another. A case without wantProblem expects none.
func TestMissingObjectIsReportedOnlyWithEvidenceOfAMistake(t *testing.T) {
	runProblemCases(t, []problemCase{
		{
			name:    "accepts a Secret that is merely absent",
			objects: []string{deploymentUsingSecret("db")},
		},
		{
			name:        "reports a misspelled name",
			objects:     []string{deploymentUsingSecret("db-lgoin"), secret("db-login")},
			wantProblem: `did you mean "db-login"?`,
		},
		{
			name: "accepts the next name of a numbered series",
			objects: []string{
				webDeployment(extra{
					container: "envFrom: [{secretRef: {name: login-1}}, {secretRef: {name: login-2}}]",
				}),
				secret("login-1"),
			},
		},
		{
			name: "accepts a class whose name lacks a word of another",
			objects: []string{
				dataClaim("storageClassName: longhorn"),
				object("storage.k8s.io/v1/StorageClass", "longhorn-1", "provisioner: a"),
			},
		},
		{
			name:        "reports a Secret that is in another namespace",
			objects:     []string{deploymentUsingSecret("db"), secret("db, namespace: other")},
			wantProblem: `there is one in namespace "other"`,
		},
		{
			name:        "reports a ConfigMap in place of a Secret",
			objects:     []string{deploymentUsingSecret("db"), object("v1/ConfigMap", "db", "data: {}")},
			wantProblem: `did you mean ConfigMap "db"?`,
		},
		{
			name:        "reports a name that lacks Kustomize's hash",
			objects:     []string{deploymentUsingSecret("db"), secret("db-6ct58987ht")},
			wantProblem: "disableNameSuffixHash",
		},
		{
			name:    "accepts a name with a variable",
			objects: []string{deploymentUsingSecret("'${APP}-login'"), secret("db-login")},
		},
		{
			name: "accepts a Secret that a Job's script creates",
			objects: []string{
				deploymentUsingSecret("db-tls"),
				secret("db-login"),
				object("v1/ConfigMap", "script", "data: {run: kubectl create secret tls db-tls}"),
				object("batch/v1/Job", "j", "spec: {template: {spec: {containers: [{volumeMounts: [{name: s}]}], "+
					"volumes: [{name: s, configMap: {name: script}}]}}}"),
			},
		},
		{
			name: "accepts a Secret that a Job's arguments name",
			objects: []string{
				deploymentUsingSecret("db-tls"),
				secret("db-login"),
				object("batch/v1/Job", "j", "spec: {template: {spec: {containers: [{args: [--secret=db-tls]}]}}}"),
			},
		},
		{
			name: "accepts a Secret that an unknown operator may create",
			objects: []string{
				deploymentUsingSecret("db-auth"),
				secret("db-login"),
				object("example.com/v1/Database", "db", "spec: {}"),
			},
		},
		{
			name:              "accepts a Secret that an unrendered chart may create",
			objects:           []string{deploymentUsingSecret("db-auth"), secret("db-login")},
			unrenderedRelease: "db",
		},
		{
			name:              "reports a typo despite an unrendered chart",
			objects:           []string{deploymentUsingSecret("db-logn"), secret("db-login")},
			unrenderedRelease: "db",
			wantProblem:       `did you mean "db-login"?`,
		},
		{
			name: "reports a typo in a Secret that a known operator creates",
			objects: []string{
				deploymentUsingSecret("db-ap"),
				object("postgresql.cnpg.io/v1/Cluster", "db", "spec: {}"),
			},
			wantProblem: `did you mean "db-app"?`,
		},
		{
			name: "reports a misspelled key",
			objects: []string{
				webDeployment(extra{
					container: "env: [{valueFrom: {secretKeyRef: {name: db, key: pasword}}}]",
				}),
				secret("db"),
			},
			wantProblem: `did you mean "password"?`,
		},
		{
			name: "accepts any key of an empty Secret",
			objects: []string{
				webDeployment(extra{container: "env: [{valueFrom: {secretKeyRef: {name: db, key: a}}}]"}),
				object("v1/Secret", "db", "type: Opaque"),
			},
		},
		{
			name: "reports a subPath that is no key of the Secret",
			objects: []string{
				webDeployment(extra{
					pod:       "volumes: [{name: v, secret: {secretName: db}}]",
					container: "volumeMounts: [{name: v, subPath: a}]",
				}),
				secret("db"),
			},
			wantProblem: "an empty folder",
		},
		{
			name: "accepts a storage class of the platform",
			objects: []string{
				dataClaim("storageClassName: gp2"),
				object("storage.k8s.io/v1/StorageClass", "gp3", "provisioner: a"),
			},
		},
		{
			name:    "accepts a name that is merely similar",
			objects: []string{deploymentUsingSecret("db-auth"), secret("db-login")},
		},
		{
			name: "does not suggest a Service that a Gateway is only assumed to create",
			objects: []string{
				route("rules: [{backendRefs: [{name: edge-e}]}]"),
				object(gatewayAPI+"Gateway", "edge", "spec: {gatewayClassName: eg}"),
			},
		},
		{
			name: "does not suggest a Secret that is in use in its own namespace",
			objects: []string{
				deploymentUsingSecret("db"),
				secret("db, namespace: other"),
				object("v1/Pod", "user, namespace: other", "spec: {imagePullSecrets: [{name: db}]}"),
			},
		},
		{
			name: "does not suggest the Secret of another workload",
			objects: []string{
				deploymentUsingSecret("mssql-auth"),
				secret("mysql-auth"),
				object("v1/Pod", "user", "spec: {imagePullSecrets: [{name: mysql-auth}]}"),
			},
		},
		{
			name: "suggests a Secret that the same workload also uses",
			objects: []string{
				webDeployment(extra{
					container: "envFrom: [{secretRef: {name: db-login}}, {secretRef: {name: db-lgoin}}]",
				}),
				secret("db-login"),
			},
			wantProblem: `did you mean "db-login"?`,
		},
		{
			name: "does not suggest the claim of another workload",
			objects: []string{
				webDeployment(extra{pod: "volumes: [{persistentVolumeClaim: {claimName: date}}]"}),
				dataClaim(""),
				object("v1/Pod", "user", "spec: {"+dataVolume+"}"),
			},
		},
		{
			name: "accepts an ingress class beside an unrelated one",
			objects: []string{
				object("networking.k8s.io/v1/Ingress", "web", "spec: {ingressClassName: nginx}"),
				object("networking.k8s.io/v1/IngressClass", "traefik", "spec: {}"),
			},
		},
	})
}

func TestMissingNamespaceIsReportedOnlyIfTheFilesCreateOtherNamespaces(t *testing.T) {
	tests := []struct {
		name         string
		objects      []string
		wantProblems int
	}{
		{
			name:    "accepts files that create no Namespace",
			objects: []string{secret("a")},
		},
		{
			name:         "reports the namespace once for all its objects",
			objects:      []string{secret("a"), secret("b"), object("v1/Namespace", "store", "spec: {}")},
			wantProblems: 1,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			input := wholeCluster(t, tt.objects)
			for i := range input.Objects {
				input.Objects[i].Namespaced = true
			}

			if got := findProblems(input); len(got) != tt.wantProblems {
				t.Errorf("problems = %q, want %d", got, tt.wantProblems)
			}
		})
	}
}

func BenchmarkOneNamespaceWithManyMissingSecrets(b *testing.B) {
	var manifests []string
	for i := range 2500 {
		name := fmt.Sprintf("app%x", i*7919)
		for _, manifest := range []string{
			deploymentUsingSecret(name + "-missing"),
			secret(name),
			service("web", "selector: {app: web}"),
			webDisruptionBudget("maxUnavailable: 1"),
		} {
			manifests = append(manifests, strings.ReplaceAll(manifest, "web", name))
		}
	}
	input := wholeCluster(b, manifests)
	input.IsWholeCluster = false

	for b.Loop() {
		findProblems(input)
	}
}
