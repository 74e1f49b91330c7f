package changes

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// withVariable applies the folder apps with a variable from a Secret.
func withVariable(value string, files Files) Files {
	return files.With(Files{
		".git/HEAD": "ref: refs/heads/main\n",
		"clusters/prod/sync.yaml": Cluster("prod") + Object("v1", "Namespace", "web", "") +
			Kustomization("apps", "./apps", "prune: true, postBuild: {substituteFrom: [{kind: Secret, name: vars}]}") +
			Object("v1", "Secret", "vars, namespace: flux-system", "stringData: {S: "+value+"}"),
	})
}

// namedAfterASecret are objects with a finding, a gap or a difference, whose names have the variable.
var namedAfterASecret = []string{
	Claim(`"data-${S}", namespace: web`, "1Gi", ""),
	Workload("Deployment", `"web-${S}", namespace: web`, "a", "a:<<1|2>>', imagePullPolicy: '<<Always|never>>", ""),
	InWeb("ConfigMap", `settings`, `data: {"key-${S}": <<a|b>>}`),
	Object("v1", "ConfigMap", `other, namespace: "team-${S}"`, ""),
	Object("example.com/v1", "Disk", `"disk-${S}", namespace: web`, "spec: {size: <<1|2>>}"),
	"---\n" + HelmRelease(`"release-${S}"`, "values: {tag: <<a|b>>}"),
	"---\n" + strings.Replace(HelmRelease(`"chartless-${S}"`, ""), "./charts/web, reconcileStrategy: Revision, sourceRef: {kind: GitRepository, name: flux-system",
		`web, version: 1.0.<<0|1>>, sourceRef: {kind: HelmRepository, name: "charts-${S}"`, 1),
}

func TestASecretInANameIsMaskedInBothRevisions(t *testing.T) {
	for seed := range *maskingSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(uint64(seed), 6))
			form := []string{"zq%dh7k2m9p4r6t8w", "zq%dx1234", "zq-tenant-no%d"}[seed%3]
			before, after := fmt.Sprintf(form, 1), fmt.Sprintf(form, 1+r.IntN(2))
			files := Chart(Workload("Deployment", "'{{ .Release.Name }}'", "a", "a:{{ .Values.tag }}", ""))
			for _, i := range r.Perm(len(namedAfterASecret))[:5] {
				files[fmt.Sprintf("apps/%d.yaml", i)] = namedAfterASecret[i]
			}
			outputs := everyOutput(t, withVariable("<<"+before+"|"+after+">>", files).Write(t))
			for name, out := range outputs {
				if at := strings.Index(out, "zq"); at >= 0 {
					t.Errorf("%s prints the secret: %s", name, out[max(0, at-200):min(len(out), at+50)])
				}
			}
			for _, name := range []string{"validate --base", "junit", "diff-json"} {
				if !strings.Contains(outputs[name], "-[masked]") {
					t.Errorf("%s has no masked name:\n%s", name, outputs[name])
				}
			}
		})
	}
}

func TestAGeneratedSecretThatIsAWholeNameIsMasked(t *testing.T) {
	t.Parallel()
	files := Files{"apps/all.yaml": Object("v1", "Namespace", `"${S}"`, "") + Object("v1", "ConfigMap", `a, namespace: "${S}"`, "dta: {a: <<b|c>>}")}
	for name, out := range everyOutput(t, withVariable("zq1h7k2m9p4r6t8w", files).Write(t)) {
		if strings.Contains(out, "zq1") || name == "validate new" && !strings.Contains(out, "ConfigMap [masked]/a") {
			t.Errorf("%s prints:\n%s", name, out)
		}
	}
}

func TestANameThatMerelyContainsASecretIsNotRewritten(t *testing.T) {
	for secret, name := range map[string]string{
		"db-password": "db-passwords", "shop-login": "old-shop-login-copy", "postgres14": "postgres14-data", "administration": "administration-ui",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			outputs := everyOutput(t, withVariable(secret, Files{
				"apps/web.yaml":  Workload("Deployment", name+", namespace: web", "a", "a:1', imagePullPolicy: '<<Always|never>>", ""),
				"apps/copy.yaml": InWeb("ConfigMap", "copy", `data: {a: "is ${S}"}`),
			}).Write(t))
			for _, output := range []string{"build new", "validate new", "json", "junit", "diff-markdown"} {
				if !strings.Contains(outputs[output], name) {
					t.Errorf("%s rewrites the name:\n%s", output, outputs[output])
				}
			}
			if !strings.Contains(outputs["build new"], "is [masked]") {
				t.Errorf("the copy of the secret is not masked:\n%s", outputs["build new"])
			}
		})
	}
}

func TestAnIgnoreCanBeCopiedFromAMaskedFinding(t *testing.T) {
	t.Parallel()
	files := withVariable("zq1h7k2m9p4r6t8w", Files{"apps/all.yaml": InWeb("ConfigMap", "a", "") + "<<" + namedAfterASecret[0] + "|>>"})
	out, code := Run(t, files.Write(t), "validate")
	ignore := regexp.MustCompile(`\{code: DataLoss.*?\[masked\].*?\}`).FindString(out)
	if code != cli.ExitFaults || ignore == "" {
		t.Fatalf("want a loss with its ignore, got exit code %d:\n%s", code, out)
	}
	files[".portcullis.yaml"] = "version: 1\nignores: [" + ignore + "]\n"
	if out, code := Run(t, files.Write(t), "validate"); code != cli.ExitOK || !strings.Contains(out, "1 ignored") {
		t.Errorf("the ignore gives exit code %d:\n%s", code, out)
	}
}
