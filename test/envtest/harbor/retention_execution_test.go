package harbor_test

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// These helpers let Harbor run a retention policy, to compare what it deletes with a forecast.
// They name an artifact as the forecast does: "web:latest,v1", or "web@sha256:..." if it has no tag.

// runRetention runs the stored policy, and returns the artifacts that are gone afterwards.
func (s *stage) runRetention(ctx context.Context) []string {
	GinkgoHelper()

	admin := s.asAdmin()
	before := listArtifacts(ctx, admin)
	path := fmt.Sprintf("/retentions/%v/executions", s.harbor.Objects("retentions")[0]["id"])
	_, err := admin.Post(ctx, path, fakeharbor.Object{"dry_run": false}, nil)
	Expect(err).NotTo(HaveOccurred())

	pause := time.Millisecond
	if usesRealHarbor() {
		pause = time.Second
	}
	Eventually(func() ([]struct{ Status string }, error) {
		return harborclient.List[struct{ Status string }](ctx, admin, path, nil)
	}, 5*time.Minute, pause).Should(HaveEach(HaveField("Status", "Success")))
	return without(before, listArtifacts(ctx, admin))
}

// simulatedRun returns what a run deletes in a simulated Harbor of its own.
func simulatedRun(ctx context.Context, images []image, immutable string, rules []keepRule) []string {
	GinkgoHelper()

	var immutableRules []keepRule
	if immutable != "" {
		immutableRules = append(immutableRules, keepTags(immutable))
	}
	return simulatedRunOn(ctx, fakeharbor.Development, images, immutableRules, rules)
}

// simulatedRunOn is simulatedRun for one version of Harbor. Only the selectors of the immutable rules count.
func simulatedRunOn(
	ctx context.Context, version fakeharbor.Version, images []image, immutable, rules []keepRule,
) []string {
	GinkgoHelper()

	env := &stage{harbor: fakeharbor.Start(GinkgoTB())}
	env.harbor.SetVersion(version)
	post := func(path string, body any) {
		_, err := env.asAdmin().Post(ctx, path, body, nil)
		Expect(err).NotTo(HaveOccurred())
	}

	post("/projects", fakeharbor.Object{"project_name": "alpha"})
	addImages(env.harbor, time.Now(), images...)
	for _, rule := range immutable {
		post("/projects/1/immutabletagrules", fakeharbor.Object{
			"tag_selectors":   rule.Tags,
			"scope_selectors": rule.Scope,
		})
	}
	post("/retentions", fakeharbor.Object{
		"algorithm": "or", "scope": fakeharbor.Object{"level": "project", "ref": 1}, "rules": rules,
		"trigger": fakeharbor.Object{"kind": "Schedule", "settings": fakeharbor.Object{"cron": ""}},
	})
	return env.runRetention(ctx)
}

// listArtifacts names what Harbor lists in the project alpha.
func listArtifacts(ctx context.Context, admin *harborclient.Client) []string {
	GinkgoHelper()

	type entry struct {
		Name, Digest string
		Tags         []struct{ Name string }
	}
	repositories, err := harborclient.List[entry](ctx, admin, "/projects/alpha/repositories", nil)
	Expect(err).NotTo(HaveOccurred())

	var names []string
	for _, repository := range repositories {
		name := strings.TrimPrefix(repository.Name, "alpha/")
		escaped := url.PathEscape(url.PathEscape(name)) // Harbor decodes the name twice.
		path := "/projects/alpha/repositories/" + escaped + "/artifacts"
		artifacts, err := harborclient.List[entry](ctx, admin, path, nil)
		Expect(err).NotTo(HaveOccurred())

		for _, artifact := range artifacts {
			var tags []string
			for _, tag := range artifact.Tags {
				tags = append(tags, tag.Name)
			}
			if len(tags) == 0 {
				names = append(names, name+"@"+artifact.Digest)
			} else {
				names = append(names, name+":"+strings.Join(tags, ","))
			}
		}
	}
	return sortedTags(names)
}

// checkModelOnRealHarbor expects a real Harbor's dry run of each policy to delete what deleted says. The project must
// have no policy, and has none afterwards.
func (s *stage) checkModelOnRealHarbor(
	ctx context.Context,
	project *v1alpha1.Project,
	policies [][]keepRule,
	deleted func(rules []keepRule, tiesStay bool) []string,
) {
	GinkgoHelper()

	if !usesRealHarbor() {
		return
	}

	for _, rules := range policies {
		_, err := s.asAdmin().Post(ctx, "/retentions", fakeharbor.Object{
			"algorithm": "or",
			"scope":     fakeharbor.Object{"level": "project", "ref": project.Status.HarborProjectID},
			"rules":     rules,
			"trigger":   fakeharbor.Object{"kind": "Schedule", "settings": fakeharbor.Object{"cron": ""}},
		}, nil)
		Expect(err).NotTo(HaveOccurred())

		deletedInDryRun := s.dryRun(ctx)
		surelyDeleted, possiblyDeleted := deleted(rules, tiedImagesStay), deleted(rules, tiedImagesGo)
		Expect(deletedInDryRun).To(ContainElements(surelyDeleted), asJSON(rules))
		Expect(possiblyDeleted).To(ContainElements(deletedInDryRun), asJSON(rules))
		s.harbor.Remove("retentions")

		// Before 2.14, the id of the deleted policy would block the next one.
		staleID := fmt.Sprintf("/projects/%d/metadatas/retention_id", project.Status.HarborProjectID)
		Expect(s.asAdmin().Delete(ctx, staleID)).To(Succeed())
	}
}

// dryRun returns what a real Harbor would delete with the stored policy.
func (s *stage) dryRun(ctx context.Context) []string {
	GinkgoHelper()

	type entry struct {
		ID                 int64
		Status, Repository string
	}
	path := fmt.Sprintf("/retentions/%v/executions", s.harbor.Objects("retentions")[0]["id"])
	run, err := s.asAdmin().Post(ctx, path, fakeharbor.Object{"dry_run": true}, nil)
	Expect(err).NotTo(HaveOccurred())

	listRuns := func() ([]entry, error) { return harborclient.List[entry](ctx, s.asAdmin(), path, nil) }
	Eventually(listRuns, 3*time.Minute, time.Second).Should(HaveEach(HaveField("Status", "Success")))
	tasks, err := harborclient.List[entry](ctx, s.asAdmin(), path+"/"+run+"/tasks", nil)
	Expect(err).NotTo(HaveOccurred())

	var names []string
	for _, task := range tasks {
		log, err := s.asAdmin().GetText(ctx, fmt.Sprintf("%s/%s/tasks/%d", path, run, task.ID))
		Expect(err).NotTo(HaveOccurred())
		names = append(names, deletedInLog(task.Repository, log)...)
	}
	return sortedTags(names)
}

// deletedInLog names the artifacts that the table in a task's log marks DEL. A row looks like
// "| sha256:3 | prod | image | ... | DEL |".
func deletedInLog(repository, log string) []string {
	var names []string
	for line := range strings.Lines(log) {
		cells := strings.Split(strings.ReplaceAll(line, " ", ""), "|")
		if !slices.Contains(cells, "DEL") {
			continue
		}
		if digest, tags := cells[1], cells[2]; tags == "" {
			names = append(names, repository+"@"+digest)
		} else {
			names = append(names, repository+":"+tags)
		}
	}
	return names
}
