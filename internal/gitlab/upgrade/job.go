package upgrade

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// LabelStep marks the Jobs of an upgrade with their step.
const LabelStep = "operator.gitlab.com/upgrade-step"

// Annotations of these Jobs, which say what they were created for.
const (
	annotationVersion    = "operator.gitlab.com/upgrade-version"
	annotationGeneration = "operator.gitlab.com/upgrade-generation"
	annotationTemplate   = "operator.gitlab.com/upgrade-template"
)

// Attempt is one try of a step: for a chart version, and for a generation of the resource, since a change of the spec is how a person
// asks for another try.
type Attempt struct {
	Step       v2alpha1.UpgradeStep
	Version    string
	Generation int64
	// KeepWaitDeadline is true if the user has set WaitDeadlineSetting. The chart's default for it is dropped.
	KeepWaitDeadline bool
}

// maxName is the longest name of a Job: its pods carry it in a label.
const maxName = 63

// Job returns the Job of a step that runs one, made of what the chart renders. A copy of its migrations Job has a name of its own,
// since the pod template of a Job is immutable. It is nil where the chart renders none to make it of.
func (p Parts) Job(a Attempt) *unstructured.Unstructured {
	if p.Migrations == nil {
		return nil
	}
	job := p.Migrations.DeepCopy()
	switch a.Step {
	case v2alpha1.UpgradePreMigrations:
		setEnv(job, "containers", containerMigrations, envSkipPost)
		rename(job, a, "pre")
	case v2alpha1.UpgradeMigrations:
		rename(job, a, "all")
	case v2alpha1.UpgradeBatchedMigrations:
		job = p.waitJob(a)
	case v2alpha1.UpgradeRollout, v2alpha1.UpgradeRestart, v2alpha1.UpgradeWindow,
		v2alpha1.UpgradePreflight, v2alpha1.UpgradeBackup:
	}
	keepFailedPods(job)
	mark(job, a)
	if a.Step == v2alpha1.UpgradeMigrations {
		replaced := p.Migrations.GetName()
		_ = unstructured.SetNestedField(job.Object, replaced, "metadata", "annotations", annotationReplaces)
	}
	return job
}

// envWait carries the program that waits, so that it needs no quoting in the user's script.
const envWait = "WAIT_FOR_BATCHED_MIGRATIONS"

// batchedScript is the script of the migrations with the wait in place of the migrations. It keeps what the user put around them in
// scriptTpl, such as starting and stopping a proxy.
func batchedScript(container map[string]any, wait string) string {
	const migrate = "/scripts/db-migrate"
	if args, _ := container["args"].([]any); len(args) == 3 && args[1] == "-c" {
		if script, _ := args[2].(string); migrateCommand.MatchString(script) {
			return strings.ReplaceAll(script, migrate, wait)
		}
	}
	return "set -e\n/scripts/wait-for-deps\nexec " + wait
}

var migrateCommand = regexp.MustCompile(`(?m)^(?:[^#"\n]*[\s;&])?/scripts/db-migrate(?:[\s;&|]|$)`)

// waitForBatched ends when GitLab has no batched background migration left to do, in any of its databases. Failed ones never finish by
// themselves, and the next version refuses to migrate with them. It uses private classes, for images without the Rake task.
const waitForBatched = `failures = 0
loop do
  left = failed = 0
  begin
    Gitlab::Database::EachDatabase.each_connection(include_shared: false) do
      migrations = Gitlab::Database::BackgroundMigration::BatchedMigration
      left += migrations.queued.count + migrations.with_status(:finalizing).count
      failed += migrations.with_status(:failed).count
    end
    failures = 0
  rescue ActiveRecord::ActiveRecordError => e
    failures += 1
    raise if failures == 10
    puts "cannot count batched background migrations: #{e.class}"
    sleep 30
    next
  end
  puts "batched background migrations: #{left} left, #{failed} failed"
  abort "failed batched background migrations have to be run again, see Admin > Monitoring > Background migrations" if left == 0 && failed > 0
  break if left == 0
  sleep 30
end
`

// rename gives a copy of the chart's Job a name of its own: that of the Job without its hash, then one of the attempt.
func rename(job *unstructured.Unstructured, a Attempt, suffix string) {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s/%d", a.Version, a.Generation))
	suffix = "-" + hex.EncodeToString(sum[:4]) + "-" + suffix
	base := job.GetName()
	if at := strings.LastIndex(base, "-"); at > 0 {
		base = base[:at]
	}
	job.SetName(strings.TrimRight(base[:min(len(base), maxName-len(suffix))], "-") + suffix)
}

func mark(job *unstructured.Unstructured, a Attempt) {
	metadata, _ := job.Object["metadata"].(map[string]any)
	for field, entries := range map[string]map[string]string{
		"labels": {LabelStep: string(a.Step)},
		"annotations": {
			annotationVersion:    a.Version,
			annotationGeneration: strconv.FormatInt(a.Generation, 10),
			annotationTemplate:   templateDigest(job),
		},
	} {
		written, ok := metadata[field].(map[string]any)
		if !ok {
			written = map[string]any{}
			metadata[field] = written
		}
		for key, value := range entries {
			written[key] = value
		}
	}
}

// templateDigest identifies the pod template as rendered; the live one has the API server's additions.
func templateDigest(job *unstructured.Unstructured) string {
	template, _, _ := unstructured.NestedFieldNoCopy(job.Object, "spec", "template")
	sum := sha256.Sum256(fmt.Append(nil, template))
	return hex.EncodeToString(sum[:8])
}

// SameTemplate reports whether a live Job was created with the pod template of the wanted one.
func SameTemplate(live, wanted *unstructured.Unstructured) bool {
	return live.GetAnnotations()[annotationTemplate] == wanted.GetAnnotations()[annotationTemplate]
}

// WaitsForBatched reports whether a Job only waits for batched background migrations.
func WaitsForBatched(job *unstructured.Unstructured) bool {
	return isBatched(job) || job.GetLabels()[LabelStep] == string(v2alpha1.UpgradeBatchedMigrations)
}

// Migrates reports whether a Job is the chart's migrations Job or one of an upgrade.
func Migrates(job *unstructured.Unstructured) bool {
	return job.GetLabels()[labelComponent] == layout.Migrations || job.GetLabels()[LabelStep] != ""
}

// Interrupted reports whether a live Deployment or Job has a mark that only an unfinished upgrade leaves.
func Interrupted(live *unstructured.Unstructured) bool {
	if !slices.Contains(Components(), live.GetLabels()[labelComponent]) {
		outlivesUpgrade := live.GetAnnotations()[annotationReplaces] != ""
		return live.GetLabels()[LabelStep] != "" && !outlivesUpgrade
	}
	paused, _, _ := unstructured.NestedBool(live.Object, "spec", "paused")
	pod, err := templateOf(live)
	if err != nil {
		return paused
	}
	bypasses := func(c corev1.Container) bool {
		return slices.ContainsFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == envBypass })
	}
	// An upgrade sets the variable in one init container. The chart gives a user's extraEnv to the other containers too.
	permanent := slices.ContainsFunc(pod.Spec.Containers, bypasses)
	marked := slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool {
		return c.Name == containerDependencies && bypasses(c)
	})
	if permanent {
		return paused
	}
	return paused || marked
}
