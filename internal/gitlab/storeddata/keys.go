package storeddata

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/Masterminds/semver/v3"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// KeySecret is a Secret that stored data or clients depend on.
type KeySecret struct {
	Name string
	// Rails says that it holds the Rails keys, and HostKeys that it holds those of SSH.
	Rails, HostKeys bool
	// Unseal says that it holds the key that unseals OpenBao.
	Unseal bool
	// Present says that it exists and has its keys, and Recorded that the version record lists it as seen.
	Present, Recorded bool
	// OtherKeys says that it is present, but without keys that it had before.
	OtherKeys bool
	// LostFields name the Rails keys among those, as far as that is known. Incomplete says that one
	// of them has no value now.
	LostFields []string
	Incomplete bool
	// Empty says that it exists without any value.
	Empty bool
	// Copied says that it is missing, and that the values name another Secret in its place, which
	// has its keys. Copy is that Secret.
	Copied bool
	Copy   string
	// ListedTwice names a Rails key that has more than one entry, as during its rotation.
	ListedTwice string
}

// lost reports whether keys that it had are neither in it nor in its copy. Other host keys are a
// rotation: no stored data depends on them.
func (s KeySecret) lost() bool { return !s.Copied && (!s.Present || (s.OtherKeys && !s.HostKeys)) }

// Keys is what is observed of the keys of an instance that has run.
type Keys struct {
	Core    *v2alpha1.GitLabCore
	Now     time.Time
	Secrets []KeySecret
	// Listed says that the version record has a list of Secrets. One that was deleted, and a
	// release of Helm, have none.
	Listed bool
	// Generator is the GitLabSecrets that declares the missing ones, if any. GeneratorDeleted says
	// that it was deleted, which asks for new keys.
	Generator        string
	GeneratorDeleted bool
	// GeneratorReports says that Generator is not ready, so that its own status tells of the loss.
	GeneratorReports bool
	// GeneratorCreated is when the GitLabSecrets of the release was created, zero where that is not known.
	GeneratorCreated time.Time
}

// KeysVerdict says whether an instance may go on with the keys that it has.
type KeysVerdict struct {
	// Condition is KeysPresent, nil while no Secret is known to have existed.
	Condition *metav1.Condition
	// Outcome stops while a loss is not accepted. No hook may run then, and no pod may change.
	Outcome outcome.Outcome
	// Known are the Secrets that the version record has to list.
	Known []string
	// GivenUp are the Secrets whose earlier keys have to be forgotten, since a person has accepted others.
	GivenUp []string
	// Accepted are the missing Secrets that a person does without, and that are not generated yet.
	Accepted []string
	// Rotated are the Secrets that have new SSH host keys.
	Rotated []string
	// Regenerate says that a loss has just been accepted, so that the hooks have to run again.
	Regenerate bool
}

// CheckKeys finds the Secrets that existed and are gone, or have other keys. The chart's hook would
// make up keys that are missing, and the next restart would destroy the last copy of the old ones,
// which is in the running pods.
func CheckKeys(k Keys) KeysVerdict {
	verdict := KeysVerdict{Outcome: outcome.Continue{}}
	before := apimeta.FindStatusCondition(k.Core.Status.Conditions, v2alpha1.ConditionKeysPresent)
	since := k.Now
	generatorIsNew := k.GeneratorDeleted
	if before != nil && before.Status == metav1.ConditionFalse {
		since = before.LastTransitionTime.Time
		generatorIsNew = generatorIsNew ||
			!k.GeneratorCreated.Before(since) // It can be deleted and recreated within one reconcile.
	}

	var missing []string
	var replaced []KeySecret
	for _, secret := range k.Secrets {
		switch {
		case secret.HostKeys && secret.OtherKeys:
			verdict.GivenUp = append(verdict.GivenUp, secret.Name)
			verdict.Rotated = append(verdict.Rotated, secret.Name)
		case !secret.lost():
		case secret.OtherKeys && (generatorIsNew || k.accepts(since, secret.Name)):
			verdict.GivenUp = append(verdict.GivenUp, secret.Name)
			verdict.Regenerate = verdict.Regenerate || secret.Incomplete
		case secret.OtherKeys:
			replaced = append(replaced, secret)
		case k.GeneratorDeleted:
			verdict.GivenUp = append(verdict.GivenUp, secret.Name)
			continue
		case k.existed(secret, before):
			missing = append(missing, secret.Name)
		default:
			continue
		}

		verdict.Known = append(verdict.Known, secret.Name)
	}

	found := &metav1.Condition{Type: v2alpha1.ConditionKeysPresent, Status: metav1.ConditionFalse}
	switch {
	case len(replaced) > 0 || !k.accepts(since, missing...):
		found.Reason, found.Message = k.describeLoss(since, missing, replaced)
		verdict.Outcome = decision.Wait(v2alpha1.ReasonWaitingForSecrets, found.Message)
		verdict.Regenerate = false
	case len(missing) > 0:
		found.Reason = v2alpha1.ReasonLossAccepted
		verdict.Accepted = missing
		found.Message = k.describeAcceptance(missing)
		verdict.Regenerate = before == nil || before.Reason != v2alpha1.ReasonLossAccepted
	case len(verdict.Known) > 0 || before != nil:
		found.Status = metav1.ConditionTrue
		found.Reason = v2alpha1.ReasonKeysFound
		found.Message = "no Secret that the stored data depends on is lost"
	default:
		return verdict
	}

	verdict.Condition = found
	return verdict
}

// acceptance returns the entries of the annotation that accept the loss of Secrets which began at a time.
func acceptance(since time.Time, names []string) []string {
	entries := make([]string, len(names))
	for i, name := range names {
		entries[i] = name + "@" + strconv.FormatInt(since.Unix(), 10)
	}
	return entries
}

// accepts reports whether a person has accepted the loss of all the Secrets.
func (k Keys) accepts(since time.Time, names ...string) bool {
	accepted := decision.AnnotationEntries(k.Core, v2alpha1.AnnotationAcceptLostSecrets)
	return !slices.ContainsFunc(acceptance(since, names), func(entry string) bool {
		return !slices.Contains(accepted, entry)
	})
}

// existed reports whether a missing Secret was there before. Without a list in the record, the
// condition shows that the keys were generated, and so do the host keys, which the same hook makes.
func (k Keys) existed(secret KeySecret, before *metav1.Condition) bool {
	switch {
	case k.Listed:
		return secret.Recorded
	case secret.Rails:
		return before != nil || slices.ContainsFunc(k.Secrets, func(other KeySecret) bool {
			return other.HostKeys && other.Present
		})
	}
	return before != nil && before.Status == metav1.ConditionFalse
}

// describeLoss begins with the cause and the next step, which is as much as the condition Ready repeats.
func (k Keys) describeLoss(since time.Time, missing []string, replaced []KeySecret) (reason, message string) {
	var causes []string
	names := slices.Clone(missing)
	if len(missing) > 0 {
		causes = append(causes, "Secret "+strings.Join(missing, ", ")+" is missing or has no keys")
	}

	for _, secret := range replaced {
		cause := "Secret " + secret.Name + " has different keys than before"
		if len(secret.LostFields) > 0 {
			cause += " in " + finding.List(secret.LostFields, 3)
		}
		causes, names = append(causes, cause), append(names, secret.Name)
	}

	accept := decision.AnnotateCommand(
		k.Core,
		v2alpha1.AnnotationAcceptLostSecrets,
		strings.Join(acceptance(since, names), ","),
	)
	if k.Generator != "" {
		accept = fmt.Sprintf("kubectl delete gitlabsecrets -n %s %s", k.Core.Namespace, k.Generator)
	}

	decrypts := slices.ContainsFunc(k.Secrets, func(s KeySecret) bool {
		return (s.Rails || s.Unseal) && slices.Contains(names, s.Name)
	})
	if !decrypts {
		return v2alpha1.ReasonSecretMissing, strings.Join(
			causes,
			". ",
		) + ". Restore it from a backup or a running pod, or have it generated again; " +
			"it decrypts no data, but clients may depend on it, so the operator applies no change until then. To generate it again, run: " + accept
	}

	return v2alpha1.ReasonSecretLost, strings.Join(
		causes,
		". ",
	) + ". Do not restart any pod. Restore the keys from a backup or a running pod; " +
		"stored data depends on them, so the operator runs no hook and replaces no pod until they are restored. " +
		"If no data needs the earlier keys, or to discard that data, run: " + accept
}

// describeAcceptance advises deleting only a Secret without any value, which the chart's hook would leave empty.
func (k Keys) describeAcceptance(missing []string) string {
	sentences := []string{
		"the loss of Secret " + strings.Join(missing, ", ") + " is accepted, and there are no new keys yet",
	}
	for _, secret := range k.Secrets {
		if secret.Empty && slices.Contains(missing, secret.Name) {
			sentences = append(sentences, "Secret "+secret.Name+" is empty: delete it, so that it is generated")
		}
	}
	return strings.Join(sentences, ". ")
}

// ExplainHookFailure puts a likely cause before the failure of a hook of a chart version. The
// script of charts before 10.4 writes invalid YAML for a Rails key that has several entries.
func ExplainHookFailure(o outcome.Outcome, chart string, keys *Keys) outcome.Outcome {
	parsed, err := semver.NewVersion(chart)
	if keys == nil || err != nil || !parsed.LessThan(semver.New(10, 4, 0, "0", "")) ||
		(decision.Ending{Outcome: o}).Reason() != v2alpha1.ReasonHooksFailed {
		return o
	}

	for _, secret := range keys.Secrets {
		if secret.ListedTwice == "" {
			continue
		}
		// Ready is cut at the semicolon, so it never has the advice without its conditions.
		cause := fmt.Sprintf(
			"a hook failed. If its log says \"did not find expected key\", chart %s cannot read the second %s in Secret %s; "+
				"in that case, %sset shared-secrets.enabled to false. The chart then generates no Secret, so do not upgrade or turn on a component "+
				"until you have set it back. Keep both keys while data is encrypted with them. The hook says",
			chart,
			secret.ListedTwice,
			secret.Name,
			stopUpgrades(keys.Core, chart),
		)
		if failure, fails := o.(outcome.Fail); fails {
			failure.Err = fmt.Errorf("%s: %w", cause, failure.Err)
			return failure
		}
		return decision.WithIntro(cause, o)
	}

	return o
}

// stopUpgrades is the step that keeps an instance from migrating without the Secrets of a later
// chart. It is empty if no upgrade can begin.
func stopUpgrades(core *v2alpha1.GitLabCore, chart string) string {
	s := &core.Status
	pin := "set spec.version to " + s.RanVersion() + " with type Static"
	upgrades := chart != s.Version || (s.TargetVersion != "" && s.TargetVersion != s.Version)
	switch {
	case s.Version == "":
		return ""
	case upgrades && decision.Cancelable(s):
		return "first cancel the upgrade: " + pin + ". Then "
	case upgrades || core.Spec.Version.Type != v2alpha1.VersionStatic:
		return "first " + pin + ", so that no further upgrade begins. Then "
	}
	return ""
}
