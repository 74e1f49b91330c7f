package storeddata

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// maxNamedFields limits how many lost fields of the Rails Secret a message names.
const maxNamedFields = 3

// KeySecret is the observed state of a Secret that GitLab's stored data or its clients depend on.
type KeySecret struct {
	Name string
	// Rails is true if the Secret holds the keys that Rails encrypts and signs data with.
	Rails bool
	// HostKeys is true if the Secret holds the SSH host keys.
	HostKeys bool
	// Unseal is true if the Secret holds the key that unseals OpenBao.
	Unseal bool

	// Present is true if the Secret exists and has content where the pods expect it.
	Present bool
	// Recorded is true if the version record, the operator's ConfigMap about the instance, lists the Secret as seen.
	Recorded bool
	// OtherKeys is true if the Secret is present, but has lost keys that it had before.
	OtherKeys bool
	// LostFields names the fields of the lost Rails keys, as far as they are known.
	LostFields []string
	// Incomplete is true if one of LostFields now has no value at all.
	Incomplete bool
	// Empty is true if the Secret exists without any value.
	Empty bool

	// Copied is true if the Secret is missing, but the values name another Secret that can take its place.
	Copied bool
	// Copy is the name of that other Secret.
	Copy string
	// ListedTwice names a field of the Rails Secret that has several keys, as during a rotation.
	ListedTwice string
}

// isLost reports whether the earlier keys are neither in the Secret nor in a copy.
func (s KeySecret) isLost() bool {
	if s.Copied {
		return false
	}
	return !s.Present || s.isReplaced()
}

// isReplaced reports whether keys that stored data depends on were overwritten. New SSH host keys are only a rotation.
func (s KeySecret) isReplaced() bool { return s.OtherKeys && !s.HostKeys }

// Keys is the input of CheckKeys: the observed Secrets of an instance that has run.
type Keys struct {
	Core    *v2alpha1.GitLabCore
	Now     time.Time
	Secrets []KeySecret
	// Listed is true if the version record has a list of Secrets.
	// There is no list if the record was deleted, or if Helm installed the release.
	Listed bool
	// AwaitsRailsKeys is true if an installation that has never served names the database of another namespace.
	// The user then has to replace the Rails keys, so their replacement is no loss.
	AwaitsRailsKeys bool

	// Generator is the name of the GitLabSecrets resource that declares all missing Secrets, if there is one.
	Generator string
	// GeneratorDeleted is true if the user has deleted the release's GitLabSecrets, which is a request for new keys.
	GeneratorDeleted bool
	// GeneratorReports is true if Generator is not ready, so that its own status reports the loss.
	GeneratorReports bool
	// GeneratorCreated is the creation time of the release's GitLabSecrets, or zero if it is not known.
	GeneratorCreated time.Time
}

// KeysVerdict tells whether an instance may continue with the keys that it has.
type KeysVerdict struct {
	// Condition is the KeysPresent condition. It is nil until a Secret is known to have existed.
	Condition *metav1.Condition
	// Outcome stops the reconcile while a loss is not accepted. No hook may run then, and no pod may be replaced.
	Outcome outcome.Outcome
	// Known names the Secrets that the version record has to list.
	Known []string
	// GivenUp names the Secrets whose earlier keys have to be forgotten, because the user has chosen new keys.
	GivenUp []string
	// Accepted names the missing Secrets whose loss the user has accepted, and that are not generated again yet.
	Accepted []string
	// Rotated names the Secrets that have new SSH host keys.
	Rotated []string
	// Regenerate is true if a loss has just been accepted, so that the hooks have to run again.
	Regenerate bool
}

// CheckKeys blocks an instance whose Secrets were deleted or overwritten, until the user restores them or accepts the
// loss. Otherwise the chart's hook would generate new keys, and the next restart would destroy the last copy of the
// old keys, which is in the running pods.
func CheckKeys(keys Keys) KeysVerdict {
	check := keysCheck{
		Keys:     keys,
		previous: apimeta.FindStatusCondition(keys.Core.Status.Conditions, v2alpha1.ConditionKeysPresent),
		verdict:  KeysVerdict{Outcome: outcome.Continue{}},
	}

	for _, secret := range keys.Secrets {
		check.addSecret(secret)
	}
	return check.conclude()
}

// keysCheck collects the results of one call of CheckKeys.
type keysCheck struct {
	Keys
	// previous is the KeysPresent condition of the last reconcile, or nil.
	previous *metav1.Condition

	verdict KeysVerdict
	// missing names the Secrets that existed, and are now deleted or without keys.
	missing []string
	// replaced lists the Secrets with different keys that the user has not accepted.
	replaced []KeySecret
}

// addSecret classifies one Secret.
func (c *keysCheck) addSecret(secret KeySecret) {
	verdict := &c.verdict

	switch {
	case secret.HostKeys && secret.OtherKeys:
		verdict.GivenUp = append(verdict.GivenUp, secret.Name)
		verdict.Rotated = append(verdict.Rotated, secret.Name)
	case !secret.isLost():
		// An intact Secret only has to be recorded.
	case secret.OtherKeys:
		c.addReplacedSecret(secret)
	case c.GeneratorDeleted:
		// The user has asked for new keys, so the missing Secret leaves the record.
		verdict.GivenUp = append(verdict.GivenUp, secret.Name)
		return
	case c.existedBefore(secret):
		c.missing = append(c.missing, secret.Name)
	default:
		// The Secret has not been generated yet.
		return
	}

	verdict.Known = append(verdict.Known, secret.Name)
}

// addReplacedSecret counts a Secret with different keys as lost, unless the user has accepted those keys.
func (c *keysCheck) addReplacedSecret(secret KeySecret) {
	isAwaited := secret.Rails && c.AwaitsRailsKeys
	if !isAwaited && !c.wasGeneratorDeleted() && !c.isLossAccepted(secret.Name) {
		c.replaced = append(c.replaced, secret)
		return
	}

	c.verdict.GivenUp = append(c.verdict.GivenUp, secret.Name)
	if secret.Incomplete {
		c.verdict.Regenerate = true
	}
}

// conclude returns the verdict once all Secrets are classified.
func (c *keysCheck) conclude() KeysVerdict {
	verdict := c.verdict
	keysPresent := &metav1.Condition{Type: v2alpha1.ConditionKeysPresent, Status: metav1.ConditionFalse}

	switch {
	case len(c.replaced) > 0 || !c.isLossAccepted(c.missing...):
		keysPresent.Reason, keysPresent.Message = c.describeLoss()
		verdict.Outcome = decision.Wait(v2alpha1.ReasonWaitingForSecrets, keysPresent.Message)
		verdict.Regenerate = false
	case len(c.missing) > 0:
		keysPresent.Reason = v2alpha1.ReasonLossAccepted
		keysPresent.Message = c.describeAcceptedLoss()
		verdict.Accepted = c.missing
		verdict.Regenerate = c.previous == nil || c.previous.Reason != v2alpha1.ReasonLossAccepted
	case len(verdict.Known) > 0 || c.previous != nil:
		keysPresent.Status = metav1.ConditionTrue
		keysPresent.Reason = v2alpha1.ReasonKeysFound
		keysPresent.Message = "no Secret that the stored data depends on is lost"
	default:
		return verdict
	}

	verdict.Condition = keysPresent
	return verdict
}

// existedBefore tells a deleted Secret from a Secret that has not been generated yet.
func (c *keysCheck) existedBefore(secret KeySecret) bool {
	if c.Listed {
		return secret.Recorded
	}
	if !secret.Rails {
		return c.wasLossReported()
	}

	// Without a list, any earlier condition shows that the Rails keys were generated.
	// So do the host keys, because the same hook creates them.
	hasHostKeys := slices.ContainsFunc(c.Secrets, func(other KeySecret) bool { return other.HostKeys && other.Present })
	return c.previous != nil || hasHostKeys
}

func (c *keysCheck) wasLossReported() bool {
	return c.previous != nil && c.previous.Status == metav1.ConditionFalse
}

// lossTime returns when the current loss was first noticed.
func (c *keysCheck) lossTime() time.Time {
	if c.wasLossReported() {
		return c.previous.LastTransitionTime.Time
	}
	return c.Now
}

// wasGeneratorDeleted reports whether the user has deleted the GitLabSecrets to accept the loss.
// The resource can be deleted and recreated within one reconcile, so its creation time counts too.
func (c *keysCheck) wasGeneratorDeleted() bool {
	recreated := c.wasLossReported() && !c.GeneratorCreated.Before(c.lossTime())
	return c.GeneratorDeleted || recreated
}

// isLossAccepted reports whether the user's annotation accepts the loss of all named Secrets. It is true for no names.
func (c *keysCheck) isLossAccepted(names ...string) bool {
	accepted := decision.AnnotationEntries(c.Core, v2alpha1.AnnotationAcceptLostSecrets)
	return containsAll(accepted, c.acceptanceEntries(names))
}

// acceptanceEntries returns the annotation entries that accept the loss of the Secrets, in the form NAME@UNIXTIME.
// The time of the loss keeps an entry from accepting a later loss too.
func (c *keysCheck) acceptanceEntries(names []string) []string {
	entries := make([]string, len(names))
	for i, name := range names {
		entries[i] = name + "@" + strconv.FormatInt(c.lossTime().Unix(), 10)
	}
	return entries
}

// describeLoss returns the reason and the message for a loss that is not accepted.
// The cause and the next step come first, because the Ready condition repeats only the start of the message.
func (c *keysCheck) describeLoss() (reason, message string) {
	lostNames := slices.Clone(c.missing)
	for _, secret := range c.replaced {
		lostNames = append(lostNames, secret.Name)
	}

	dataIsAtRisk := slices.ContainsFunc(c.Secrets, func(secret KeySecret) bool {
		decryptsData := secret.Rails || secret.Unseal
		return decryptsData && slices.Contains(lostNames, secret.Name)
	})
	if dataIsAtRisk {
		return v2alpha1.ReasonSecretLost, c.describeCauses() +
			". Do not restart any pod. Restore the keys from a backup or a running pod; " +
			"stored data depends on them, so the operator runs no hook and replaces no pod until they are restored. " +
			"If no data needs the earlier keys, or to discard that data, run: " + c.acceptCommand(lostNames)
	}

	return v2alpha1.ReasonSecretMissing, c.describeCauses() +
		". Restore it from a backup or a running pod, or have it generated again; " +
		"it decrypts no data, but clients may depend on it, so the operator applies no change until then. " +
		"To generate it again, run: " + c.acceptCommand(lostNames)
}

// describeCauses names the missing and the replaced Secrets.
func (c *keysCheck) describeCauses() string {
	var causes []string
	if len(c.missing) > 0 {
		causes = append(causes, "Secret "+strings.Join(c.missing, ", ")+" is missing or has no keys")
	}

	for _, secret := range c.replaced {
		cause := "Secret " + secret.Name + " has different keys than before"
		if len(secret.LostFields) > 0 {
			cause += " in " + finding.List(secret.LostFields, maxNamedFields)
		}
		causes = append(causes, cause)
	}

	return strings.Join(causes, ". ")
}

// acceptCommand returns the kubectl command that accepts the loss of the Secrets.
func (c *keysCheck) acceptCommand(names []string) string {
	if c.Generator != "" {
		return fmt.Sprintf("kubectl delete gitlabsecrets -n %s %s", c.Core.Namespace, c.Generator)
	}

	entries := strings.Join(c.acceptanceEntries(names), ",")
	return decision.AnnotateCommand(c.Core, v2alpha1.AnnotationAcceptLostSecrets, entries)
}

// describeAcceptedLoss returns the message for Secrets that wait to be generated again.
// It advises deleting a Secret only if it has no value at all, because the chart's hook would leave it empty.
func (c *keysCheck) describeAcceptedLoss() string {
	sentences := []string{
		"the loss of Secret " + strings.Join(c.missing, ", ") + " is accepted, and there are no new keys yet",
	}
	if decision.ValuesPostponed(&c.Core.Status) {
		sentences = append(sentences, "No hook generates keys while changed values are postponed: "+
			"cancel the waiting change first, by reverting those values and setting spec.version to "+
			c.Core.Status.Version+" with type Static")
	}
	for _, secret := range c.Secrets {
		if secret.Empty && slices.Contains(c.missing, secret.Name) {
			sentences = append(sentences, "Secret "+secret.Name+" is empty: delete it, so that it is generated")
		}
	}

	return strings.Join(sentences, ". ")
}
