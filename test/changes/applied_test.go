package changes

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

const strictLosses = "severity: {DataLoss: error}\n"

func oneOf(random *rand.Rand, options ...string) string { return options[random.IntN(len(options))] }

// A file that no cluster gets may come or go, wherever it lies and whatever it repeats.
func TestAFileThatNothingAppliesBlocksNoChange(t *testing.T) {
	root := Application("root"+finalizer, "argocd", prune)
	unapplied := []string{
		root, strings.Replace(root, "prune: true", "prune: true, selfHeal: true", 1), Claim("old, namespace: web", "1Gi", ""),
		Application("old"+finalizer, "retired-app", prune),
	}
	for seed := range 4 * *layoutSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 6))
			text, folder := unapplied[seed%4], oneOf(random, "backup", "a", "docs", "zz")
			files := Files{
				"bootstrap/root.yaml": root, "argocd/db.yaml": Application("db"+finalizer, "apps/db", prune), "apps/db/claim.yaml": Claim("data", "1Gi", ""),
				"retired-app/claim.yaml": Claim("posts", "1Gi", ""),
				".portcullis.yaml":       "version: 1\n" + strictLosses + oneOf(random, "", "clusters: [{name: prod, paths: [bootstrap/root.yaml]}]\n"),
				folder + "/file.yaml":    []string{"<<|" + text + ">>", "<<" + text + "|>>"}[seed/4%2],
			}
			if out, code := Run(t, files.Write(t), "validate"); code != cli.ExitOK {
				t.Errorf("exit code %d for %v:\n%s", code, files, out)
			}
			files["apps/db/claim.yaml"] = "<<" + Claim("data", "1Gi", "") + "|>>" + ConfigMap("a: b")
			if out, code := Run(t, files.Write(t), "validate"); code != cli.ExitFaults || !strings.Contains(out, "web/data is deleted") {
				t.Errorf("with a real loss, exit code %d for %v:\n%s", code, files, out)
			}
		})
	}
}

func TestANamedOverlayReportsAllThatItBuilds(t *testing.T) {
	for seed := range 2 * *layoutSeeds {
		random := rand.New(rand.NewPCG(seed, 7))
		files := Files{
			".git/HEAD":                        "ref: refs/heads/main\n",
			"base/kustomization.yaml":          "resources: [all.yaml, ../deep]\n",
			"deep/kustomization.yaml":          "resources: [all.yaml]\n",
			"part/kustomization.yaml":          "kind: Component\nresources: [all.yaml]\n",
			"overlays/prod/kustomization.yaml": "resources: [../../base, all.yaml]\ncomponents: [../../part]\n" + oneOf(random, "", "namespace: web\n"),
			"overlays/test/kustomization.yaml": "resources: [../../base, all.yaml]\n",
			"apps/kustomization.yaml":          "resources: [../overlays/prod, all.yaml]\n",
		}
		built := oneOf(random, "overlays/prod", "apps")
		files["clusters/prod/sync.yaml"] = oneOf(random, Application("web", built, ""), Cluster("prod")+Kustomization("web", built, "prune: true, targetNamespace: web"), "")
		wrong := map[string]bool{}
		for i, dir := range []string{"base", "deep", "part", "overlays/prod", "overlays/test", "apps"} {
			port := oneOf(random, "80", "99999")
			files[dir+"/all.yaml"] = Object("v1", "Service", fmt.Sprint("s", i), "spec: {ports: [{port: "+port+", targetPort: 80}]}")
			wrong[dir+"/all.yaml"] = port != "80" && dir != "overlays/test" && dir != "apps"
		}
		found := findingsIn(t, filepath.Join(files.Write(t), "new"), nil, "overlays/prod")
		for file, want := range wrong {
			if got := len(only(found, func(r reported) bool { return r.File == file && r.Severity == "error" })) > 0; got != want {
				t.Errorf("seed %d: an error in %s is reported: %v, want %v\n%v", seed, file, got, want, found)
			}
		}
	}
}

func TestAPipelineKeepsItsIgnoresAndClusterNames(t *testing.T) {
	files := Files{
		"root.yaml": Application("root", "argocd", ""), "argocd/web.yaml": Application("web", "apps/web", ""),
		"argocd/db.yaml":              Application("db", "apps/db, kustomize: {namePrefix: a-}", ""),
		"apps/web/kustomization.yaml": "resources: [all.yaml]\n", "apps/web/all.yaml": ConfigMap("of: web"),
		"apps/db/kustomization.yaml": "resources: [all.yaml]\n", "apps/db/all.yaml": ConfigMap("of: db"),
		".git/HEAD": "ref: refs/heads/main\n", ".portcullis.yaml": "version: 1\nignores: [{code: ReferenceMissing, reason: made by hand}]\n",
	}
	dir := filepath.Join(files.Write(t), "new")
	if out, code := runAtRoot(t, dir, "validate", "--fail-on-warning", "."); code != cli.ExitOK || !strings.Contains(out, "IgnoreUnused") {
		t.Errorf("exit code %d:\n%s", code, out)
	}
	for name, want := range map[string]string{"apps/web": "of: web", "apps/db (db)": "of: db"} {
		if out, code := runAtRoot(t, dir, "build", "--cluster", name, "."); code != cli.ExitOK || !strings.Contains(out, want) || strings.Count(out, "\nkind: ") != 1 {
			t.Errorf("--cluster %s gives exit code %d:\n%s", name, code, out)
		}
	}
	if out, code := runAtRoot(t, dir, "build", "--cluster", "apps/none", "."); code == cli.ExitOK {
		t.Errorf("an unknown name passes:\n%s", out)
	}
}

func TestANameIsNeverMasked(t *testing.T) {
	places := []string{
		"env: [{name: @, value: a}]", "envFrom: [{configMapRef: {name: @}}]", "volumeMounts: [{name: @, mountPath: /a}]",
		"env: [{name: A, valueFrom: {secretKeyRef: {name: login, key: @}}}]", "ports: [{name: @, containerPort: 80}]",
	}
	holders := []string{
		Object("v1", "Secret", "demo, namespace: web", "stringData: {db-password: @}"),
		InWeb("ConfigMap", "demo", `data: {values: "token:\n  aud: @\n"}`), InWeb("ConfigMap", "demo", "data: {API_TOKEN: @}"),
	}
	for seed := range 4 * *maskingSeeds {
		random := rand.New(rand.NewPCG(uint64(seed), 8))
		word := oneOf(random, "PASSWORD", "CHANGE_ME", "mesh-ca", "replace-me", "ChangeMeNow", "placeholder")
		name := oneOf(random, "SMTP_@", "@-root", "a-@-b")
		name = strings.ReplaceAll(name, "@", word)
		pod := strings.Replace(Workload("Deployment", "web, namespace: web", "web", "a:1", ""), "'a:1'", "'a:1', "+strings.ReplaceAll(oneOf(random, places...), "@", name), 1)
		files := Manifests(Files{"apps/demo.yaml": strings.ReplaceAll(oneOf(random, holders...), "@", word), "apps/web.yaml": "<<|" + pod + ">>"})
		dir := files.Write(t)
		for _, line := range []string{"build new", "diff --base old new"} {
			if out, _ := runAtRoot(t, dir, strings.Fields(line)...); !strings.Contains(out, name) {
				t.Errorf("seed %d: %s does not print %s:\n%s", seed, line, name, out)
			}
		}
	}
}

// The base names a claim that no cluster has, because its release never rendered or nothing applied its file.
func TestOnlyWhatTheBaseAppliedCanBeLost(t *testing.T) {
	for seed := range 2 * *layoutSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 10))
			name := oneOf(random, "a", "data", "zz")
			chart := Chart(Claim("'{{ .Values.name }}'", "1Gi", "")).With(Files{"charts/web/values.yaml": "name: default\n"})
			fromConfigMap := func(reference string) Files {
				return Manifests(chart.With(Files{
					"apps/web.yaml":    HelmRelease("web", "valuesFrom: [{kind: ConfigMap, name: "+reference+"}]"),
					"apps/values.yaml": InWeb("ConfigMap", "settings", "data: {values.yaml: 'name: "+name+"'}"),
				}))
			}
			files := []Files{
				chart.With(Files{
					"app.yaml":             Application("web", "charts/web, helm: {valueFiles: [<<"+oneOf(random, "prd", "a/prod")+"|prod>>.yaml]}", prune),
					"charts/web/prod.yaml": "name: " + name + "\n",
				}),
				fromConfigMap("<<setings|settings>>"),
				chart.With(Files{"app.yaml": Application("web", `charts/web, helm: {values: "name: `+name+`<<\nmore: [|>>"}`, prune)}),
				Manifests(Files{
					"apps/kustomization.yaml": "resources: [claim.yaml<<, gone.yaml|>>]\n", "apps/claim.yaml": Claim("<<typo|"+name+">>, namespace: web", "1Gi", ""),
				}),
				Manifests(Files{
					"apps/claim.yaml": Claim(name+", namespace: web", "1Gi", ""),
					oneOf(random, "backup", "old") + "/apps.yaml": "<<" + Kustomization("apps", "./apps", "prune: true") + "|>>",
				}),
				Manifests(Files{
					"apps/claim.yaml": Claim(name+", namespace: media", "1Gi", ""),
					"apps/web.yaml": strings.Replace(PodOf("Deployment", "web, namespace: web", "<<volumes: [{name: a, persistentVolumeClaim: {claimName: "+name+"}}]|>>"),
						"'a:1'", "'a:1'<<, volumeMounts: [{name: a, mountPath: /data}]|>>", 1),
				}),
				Manifests(Files{
					"apps/claim.yaml": Claim(name+"<<_|->>1, namespace: web", "1Gi", ""),
					"apps/shop.yaml":  Object("v1", "Namespace", "my<<_|->>shop", "") + Claim(name+", namespace: my<<_|->>shop", "1Gi", ""),
				}),
				Manifests(Files{
					"apps/kustomization.yaml": "namespace: web\nresources: [settings.yaml<<|, claim.yaml>>]\n", "apps/settings.yaml": ConfigMap("a: b"),
					"apps/claim.yaml": Claim(name+oneOf(random, "", ", namespace: web"), "1Gi", ""),
				}),
			}[seed%8].With(Files{".portcullis.yaml": "version: 1\n" + strictLosses})
			if out, code := Run(t, files.Write(t), "validate"); code == cli.ExitFaults || code != cli.ExitOK && !strings.Contains(out, "[NotCompared]") {
				t.Errorf("exit code %d for %v:\n%s", code, files, out)
			}
		})
	}
}

func TestAMalformedLineOfAnEnvFileIsNotPrinted(t *testing.T) {
	forms := []string{"TOKEN: @", "@ is the password", "export TOKEN @", "KEY=MIIEvQ\n@==", "postgres://app:@\x00db/app?tls=on", `{"token": "@"}`}
	for seed := range 2 * *maskingSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(uint64(seed), 11))
			mark := fmt.Sprintf("zQ%dh7K2m9P4r6T8wXc3Vb5Nn%d", random.IntN(100), random.IntN(100))
			line := strings.NewReplacer("@", mark, "\x00", "@").Replace(forms[seed%len(forms)])
			files := Manifests(Files{
				"apps/kustomization.yaml": "namespace: web\nsecretGenerator: [{name: login, envs: [login.env]}]\n",
				"apps/login.env":          "USER=a\n<<|" + line + oneOf(random, "\n", "\r\n", "") + ">>", ".git/HEAD": "ref: refs/heads/main\n",
			})
			outputs := everyOutput(t, files.Write(t))
			for name, out := range outputs {
				if strings.Contains(out, mark) {
					t.Errorf("%s prints %q:\n%s", name, line, out)
				}
			}
			if !strings.Contains(outputs["build new"], "USER") {
				t.Errorf("build does not print the valid key:\n%s", outputs["build new"])
			}
		})
	}
}

func TestARootThatStopsBuildingRepeatsNoOldWarning(t *testing.T) {
	files := func(patches, field string) Files {
		return Files{
			"clusters/prod/kustomization.yaml": "resources: [sync.yaml, a, b]\n", "clusters/prod/sync.yaml": Cluster("prod"),
			"clusters/prod/a/kustomization.yaml": "resources: [all.yaml]\n",
			"clusters/prod/a/all.yaml":           Object("cert-manager.io/v1", "Certificate", "a, namespace: web", "spec: {secretName: a, issuerRef: {name: a}"+field+"}"),
			"clusters/prod/b/kustomization.yaml": "resources: [all.yaml]\n" + patches, "clusters/prod/b/all.yaml": InWeb("ConfigMap", "b", ""),
			"clusters/prod/b/patch.yaml": "<<|" + InWeb("ConfigMap", "gone", "") + ">>",
		}
	}
	const broken = "<<|patches: [{path: patch.yaml}]\n>>"
	t.Run("an old one", verdict{files(broken, ", novelty: 1"), 1, "ManifestInvalid", "novelty"}.check)
	t.Run("a new one", verdict{files(broken, "<<|, novelty: 1>>"), 1, "novelty", ""}.check)
}

func TestALookAlikeOfWhatWasNeverAppliedIsALoss(t *testing.T) {
	strict := Files{".portcullis.yaml": "version: 1\n" + strictLosses}
	user := func(namespace, from, to string) string {
		volumes := from + "volumes: [{name: a, persistentVolumeClaim: {claimName: data}}]" + to
		mounts := "'a:1'" + from + ", volumeMounts: [{name: a, mountPath: /data}]" + to
		return strings.Replace(PodOf("Deployment", "app, namespace: "+namespace, volumes), "'a:1'", mounts, 1)
	}
	t.Run("a claim of the same name with its own user", verdict{Manifests(strict.With(Files{
		"apps/media.yaml": Claim("data, namespace: media", "1Gi", "") + user("media", "", ""), "apps/web.yaml": user("web", "<<", "|>>"),
	})), 1, "error: .*no longer mounts claim data", ""}.check)
	t.Run("a repair that also drops the claim", verdict{Manifests(strict.With(Chart("{{ if not .Values.drop }}\n" + Claim("data", "1Gi", "") + "{{ end }}\n")).With(Files{
		"apps/web.yaml":    HelmRelease("web", "valuesFrom: [{kind: ConfigMap, name: <<setings|settings>>}]\n  values: {drop: <<false|true>>}"),
		"apps/values.yaml": InWeb("ConfigMap", "settings", "data: {values.yaml: '{}'}"),
	})), 1, "error: .*web/data is deleted", ""}.check)
}

func TestAnApplicationForBackupsIsNoCopy(t *testing.T) {
	for _, folders := range [][2]string{{"clusters/prod", "clusters/staging"}, {"eu", "us"}} {
		app := Application("velero", "velero", "")
		files := Files{folders[0] + "/backup.yaml": app, folders[1] + "/backup.yaml": app, "velero/all.yaml": ConfigMap("a: b")}
		if out := runOnNew(t, files, nil, "build", "."); strings.Count(out, "\nkind: ConfigMap") != 2 {
			t.Errorf("%v should each get the ConfigMap:\n%s", folders, out)
		}
	}
}
