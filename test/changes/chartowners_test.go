package changes_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// ownerMistake is a change whose verdict depends on the Application that applies the objects.
type ownerMistake struct {
	name      string
	manifests string
	// syncOptions are those of the Application, separated by commas.
	syncOptions string
	// withoutNamespace removes the namespace from the Application's destination.
	withoutNamespace bool
	// project is the spec of the AppProject default. If it is empty, the repository has none.
	project string
	// shared is applied by a second Application, in the same form as the manifests.
	shared string
	// wantFinding is the only finding. It is empty for a harmless change.
	wantFinding string
}

func ownerMistakes() []ownerMistake {
	const syncOptions = "argocd.argoproj.io/sync-options: "
	claim := func(annotations string) string { return Claim{Name: "data", Annotations: annotations}.YAML() }
	job := func(annotations string) string {
		return PodOwner{Kind: "Job", Name: "migrate", Annotations: annotations}.YAML()
	}
	unknownField := Object{Kind: "ConfigMap", Name: "settings", Body: "dta: {a: b}"}.YAML()
	large := ConfigMap{Data: "a: " + strings.Repeat("x", 300_000)}.YAML()

	return []ownerMistake{
		{name: "a harmless claim", manifests: Added(claim(""))},
		{
			name:             "no namespace",
			manifests:        Added(claim("")),
			withoutNamespace: true,
			wantFinding:      "error ObjectInvalid",
		},
		{
			name:        "a claim that is a Helm hook",
			manifests:   Added(claim("helm.sh/hook: pre-upgrade")),
			wantFinding: "warning RecreatedOnSync",
		},
		{
			name:        "a claim that is an Argo CD hook",
			manifests:   Added(claim("argocd.argoproj.io/hook: PreSync")),
			wantFinding: "warning RecreatedOnSync",
		},
		{
			name:        "a forced claim that the Application replaces",
			manifests:   Added(claim(syncOptions + "Force=true")),
			syncOptions: "Replace=true",
			wantFinding: "warning RecreatedOnSync",
		},
		{
			name:        "a misspelled sync option",
			manifests:   Added(claim(syncOptions + "prune=false")),
			wantFinding: "warning ObjectInvalid",
		},
		{
			name:        "force with server-side apply",
			manifests:   Added(ConfigMap{Annotations: syncOptions + "Force=true"}.YAML()),
			syncOptions: "ServerSideApply=true",
			wantFinding: "error ObjectInvalid",
		},
		{
			name:        "a Job that is replaced",
			manifests:   Added(job(syncOptions + "Replace=true")),
			wantFinding: "warning UpdateRefused",
		},
		{
			name:        "a kind that the project forbids",
			manifests:   Added(claim("")),
			project:     "namespaceResourceBlacklist: [{group: '', kind: PersistentVolumeClaim}]",
			wantFinding: "warning ProjectViolated",
		},
		{
			name:        "an unknown field with client-side apply",
			manifests:   Added(unknownField),
			wantFinding: "warning ObjectInvalid",
		},
		{
			name:        "an unknown field with server-side apply",
			manifests:   Added(unknownField),
			syncOptions: "ServerSideApply=true",
			wantFinding: "error ObjectInvalid",
		},
		{
			name:        "server-side apply is turned on for an unknown field",
			manifests:   unknownField,
			syncOptions: Added("ServerSideApply=true"),
			wantFinding: "error ObjectInvalid",
		},
		{name: "too large for client-side apply", manifests: Added(large), wantFinding: "error ObjectTooLarge"},
		{name: "large with server-side apply", manifests: Added(large), syncOptions: "ServerSideApply=true"},
		{
			name:        "an object of another Application",
			manifests:   Added(claim("")),
			shared:      claim(""),
			wantFinding: "warning OwnerConflict",
		},
		{name: "a pruned claim", manifests: Removed(claim("")), wantFinding: "error DataLoss"},
	}
}

// The seed chooses how deep the objects lie below the Application's folder, and whether the overlay transforms them.
func TestAnObjectInHelmChartsGetsTheVerdictOfAPlainFile(t *testing.T) {
	for i, mistake := range ownerMistakes() {
		for seed := range uint64(3) {
			t.Run(fmt.Sprintf("%s/seed %d", mistake.name, seed), func(t *testing.T) {
				t.Parallel()
				random := rand.New(rand.NewPCG(seed, uint64(i)))
				layout := overlayLayout{
					isInBase:       random.IntN(2) == 0,
					transformation: oneOf(random, "", "labels: [{pairs: {team: web}}]", "namePrefix: my-"),
				}

				plainOutput, wantExitCode := Validate(t, mistake.files(layout.withPlainFile))
				chartOutput, exitCode := Validate(t, mistake.files(layout.withChart))

				want := verdictOf(plainOutput)
				if got := strings.Join(want, ", "); got != mistake.wantFinding {
					t.Fatalf("findings of the plain file = %q, want %q\n%.2000s", got, mistake.wantFinding, plainOutput)
				}
				if got := verdictOf(chartOutput); !slices.Equal(got, want) {
					t.Errorf("findings = %q, want %q\n%.2000s", got, want, chartOutput)
				}
				if exitCode != wantExitCode {
					t.Errorf("exit code = %d, want %d", exitCode, wantExitCode)
				}
			})
		}
	}
}

// Flux runs Kustomize without Helm, so none of the chart's objects can pass, with or without a mistake.
func TestHelmChartsUnderFluxAreRefusedWhateverTheyRender(t *testing.T) {
	for _, mistake := range ownerMistakes() {
		t.Run(mistake.name, func(t *testing.T) {
			t.Parallel()
			files := FluxCluster(overlayLayout{}.withChart("apps", mistake.manifests))

			output, exitCode := runWithoutBase(t, files, "validate", ".")

			if exitCode != 1 {
				t.Errorf("exit code = %d, want 1", exitCode)
			}
			if !strings.Contains(output, "Flux runs Kustomize without --enable-helm") {
				t.Errorf("the output does not name the cause:\n%.2000s", output)
			}
		})
	}
}

// The inner Application gets its namespace from the destination of the outer one.
func TestAnApplicationInHelmChartsIsComparedInItsNamespace(t *testing.T) {
	const policy = "syncPolicy: {automated: {prune: true}, syncOptions: [CreateNamespace=true]}"
	outer := Application{Name: "root", Path: "root", Spec: policy}.YAML()
	inner := Application{
		Name:     "db",
		Metadata: "finalizers: [resources-finalizer.argocd.argoproj.io]",
		Path:     "db",
		Spec:     policy,
	}.YAML()
	withNamespace := func(namespace string) string { return strings.Replace(inner, ", namespace: argocd", namespace, 1) }
	rendering := func(manifests string) Files {
		return overlayLayout{}.withChart("root", manifests).With(Files{
			"argo/root.yaml": strings.Replace(outer, "namespace: web", "namespace: argocd", 1),
			"root/charts/app/templates/namespace.yaml": Namespace("web"),
			"db/Chart.yaml":         "{apiVersion: v2, name: db, version: 1.0.0}",
			"db/templates/all.yaml": Claim{Name: "data"}.YAML(),
		})
	}

	RunCases(t, []Case{
		{
			Name:         "it is removed",
			Files:        rendering(Removed(withNamespace(""))),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{Name: "its namespace is spelled out", Files: rendering(withNamespace(Added(", namespace: argocd")))},
	})
}

// Kustomize 5.7 gives the objects of helmCharts the namespace of their overlay, and 5.8 does not.
func TestAMissingNamespaceInHelmChartsNamesTheVersionThatDecides(t *testing.T) {
	mistake := ownerMistake{manifests: Added(Claim{Name: "data"}.YAML()), withoutNamespace: true}
	files := mistake.files(overlayLayout{transformation: "namespace: web"}.withChart)
	withArgoCD := func(version string) Files {
		return files.With(Files{configFile: "{version: 1, argocd: {version: '" + version + "'}}"})
	}
	refused := []string{"error ObjectInvalid"}

	RunCases(t, []Case{
		{Name: "unknown", Files: files, WantExitCode: 1, WantFindings: refused, WantOutput: "set argocd.version"},
		{Name: "3.2", Files: withArgoCD("3.2")},
		{Name: "3.3", Files: withArgoCD("3.3"), WantExitCode: 1, WantFindings: refused, WantNoMatch: `argocd\.version`},
		{
			Name:         "the overlay has no namespace",
			Files:        mistake.files(overlayLayout{}.withChart),
			WantExitCode: 1,
			WantFindings: refused,
			WantNoMatch:  `argocd\.version`,
		},
	})
}

func TestARandomPasswordInHelmChartsIsUnstable(t *testing.T) {
	const password = "stringData:\n  password: {{ .Values.password | default (randAlphaNum 16) | quote }}"
	secret := Object{Kind: "Secret", Name: "login", Body: password}.YAML()
	files := ownerMistake{manifests: Added(secret)}.files(overlayLayout{}.withChart)
	const ignore = "ignoreDifferences: [{kind: Secret, name: login, jsonPointers: [/data]}]"

	RunCases(t, []Case{
		{Name: "random", Files: files, WantFindings: []string{"warning RenderUnstable"}, WantOutput: "valuesInline"},
		{
			Name: "fixed in valuesInline",
			Files: files.With(Files{
				"web/kustomization.yaml": "helmCharts: [{name: app, releaseName: app, valuesInline: {password: fixed}}]",
			}),
		},
		{
			Name: "fixed by a patch",
			Files: files.With(Files{
				"web/kustomization.yaml": files["web/kustomization.yaml"] + "patches: [{target: {kind: Secret}, " +
					"patch: '- {op: replace, path: /stringData/password, value: fixed}'}]",
			}),
		},
		{
			Name:  "ignored by the Application",
			Files: files.With(Files{"argo/web.yaml": Application{Name: "web", Path: "web", Spec: ignore}.YAML()}),
		},
	})
}

func TestHelmChartsGetTheNamespaceLabelsOfTheirApplication(t *testing.T) {
	t.Parallel()
	const policy = "syncPolicy: {syncOptions: [CreateNamespace=true], " +
		"managedNamespaceMetadata: {labels: {pod-security.kubernetes.io/enforce: restricted}}}"
	files := overlayLayout{}.withChart("web", Added(PodOwner{Kind: "Job", Name: "migrate"}.YAML()))
	files["argo/web.yaml"] = Application{Name: "web", Path: "web", Spec: policy}.YAML()

	output, _ := Validate(t, files)

	if !strings.Contains(output, "restricted") {
		t.Errorf("the output does not name the Pod Security level:\n%s", output)
	}
}

// verdictOf returns the sorted findings of an output. A rendered object has one code for all wrong fields.
func verdictOf(output string) []string {
	oneCode := strings.NewReplacer("[FieldInvalid]", "[ObjectInvalid]", "[FieldUnknown]", "[ObjectInvalid]")
	findings := Findings(oneCode.Replace(output))
	slices.Sort(findings)

	return findings
}

// files returns the repository. The function overlay returns the files of a folder that builds some manifests.
func (m ownerMistake) files(overlay func(folder, manifests string) Files) Files {
	policy := "syncPolicy: {automated: {prune: true}, syncOptions: [CreateNamespace=true, " + m.syncOptions + "]}"
	application := Application{Name: "web", Path: "web", Spec: policy}.YAML()
	if m.withoutNamespace {
		application = strings.Replace(application, ", namespace: web", "", 1)
	}

	files := overlay("web", m.manifests).With(Files{"argo/web.yaml": application})
	if m.shared != "" {
		files = files.With(overlay("shop", m.shared))
		files["argo/shop.yaml"] = Application{Name: "shop", Path: "shop", Spec: policy}.YAML()
	}
	if m.project != "" {
		files["argo/project.yaml"] = Object{
			APIVersion: "argoproj.io/v1alpha1",
			Kind:       "AppProject",
			Name:       "default",
			Namespace:  "argocd",
			Body:       "spec: {" + m.project + "}",
		}.YAML()
	}

	return files
}

// overlayLayout says how an overlay includes some manifests.
type overlayLayout struct {
	isInBase bool
	// transformation is a further line of the overlay's kustomization file.
	transformation string
}

func (l overlayLayout) withPlainFile(folder, manifests string) Files {
	return l.files(folder, "resources: [all.yaml]", Files{"all.yaml": anchorOf(folder) + manifests})
}

func (l overlayLayout) withChart(folder, manifests string) Files {
	return l.files(folder, "helmCharts: [{name: app, releaseName: app}]", Files{
		"charts/app/Chart.yaml":         "{apiVersion: v2, name: app, version: 1.0.0}",
		"charts/app/values.yaml":        "{}",
		"charts/app/templates/all.yaml": anchorOf(folder) + manifests,
	})
}

// files places the content in the folder or in its base. The entry is the line that includes the content.
func (l overlayLayout) files(folder, entry string, content Files) Files {
	files := Files{folder + "/kustomization.yaml": entry + "\n" + l.transformation}
	if l.isInBase {
		files[folder+"/kustomization.yaml"] = "resources: [base]\n" + l.transformation
		folder += "/base"
		files[folder+"/kustomization.yaml"] = entry
	}

	for name, text := range content {
		files[folder+"/"+name] = text
	}

	return files
}

// anchorOf returns an object that keeps a folder from being empty in either revision.
func anchorOf(folder string) string {
	return ConfigMap{Name: folder, Namespace: "web"}.YAML()
}
