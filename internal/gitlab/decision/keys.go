package decision

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// KeySecret is a Secret that stored data or clients depend on.
type KeySecret struct {
	Name string
	// Rails says that it holds the Rails keys, and HostKeys that it holds those of SSH.
	Rails, HostKeys bool
	// Present says that it exists and has its keys, and Recorded that the version record lists it as seen.
	Present, Recorded bool
}

// Keys is what is observed of the keys of an instance that has run.
type Keys struct {
	Core    *v2alpha1.GitLabCore
	Now     time.Time
	Secrets []KeySecret
	// Listed says that the version record has a list of Secrets. One that was deleted, and a release of Helm, have none.
	Listed bool
	// Generator is the GitLabSecrets that declares the missing ones, if any. GeneratorDeleted says that it was deleted, which asks for new keys.
	Generator        string
	GeneratorDeleted bool
}

// KeysVerdict says whether an instance may go on with the keys that it has.
type KeysVerdict struct {
	// Condition is KeysPresent, nil while no Secret is known to have existed.
	Condition *metav1.Condition
	// Outcome stops while a loss is not accepted. No hook may run then, and nothing may be applied.
	Outcome outcome.Outcome
	// Known are the Secrets that the version record has to list.
	Known []string
	// Regenerate says that a loss has just been accepted, so that the hooks have to run again.
	Regenerate bool
}

// CheckKeys finds the Secrets that existed and are gone. The chart's hook would make up new keys for them, and the next restart
// would destroy the last copy of the old ones, which is in the running pods.
func CheckKeys(k Keys) KeysVerdict {
	verdict := KeysVerdict{Outcome: outcome.Continue{}}
	before := apimeta.FindStatusCondition(k.Core.Status.Conditions, v2alpha1.ConditionKeysPresent)
	var lost []string
	for _, secret := range k.Secrets {
		switch {
		case secret.Present:
			verdict.Known = append(verdict.Known, secret.Name)
		case !k.GeneratorDeleted && k.existed(secret, before):
			verdict.Known = append(verdict.Known, secret.Name)
			lost = append(lost, secret.Name)
		}
	}
	if len(lost) == 0 {
		if len(verdict.Known) > 0 || before != nil {
			verdict.Condition = &metav1.Condition{
				Type: v2alpha1.ConditionKeysPresent, Status: metav1.ConditionTrue, Reason: v2alpha1.ReasonKeysFound,
				Message: "no Secret that the stored data depends on is lost",
			}
		}
		return verdict
	}

	since := k.Now
	if before != nil && before.Status == metav1.ConditionFalse {
		since = before.LastTransitionTime.Time
	}
	entries := make([]string, len(lost))
	for i, name := range lost {
		entries[i] = name + "@" + strconv.FormatInt(since.Unix(), 10)
	}
	accepted := listed(k.Core, v2alpha1.AnnotationAcceptLostSecrets)
	verdict.Condition = &metav1.Condition{Type: v2alpha1.ConditionKeysPresent, Status: metav1.ConditionFalse}
	if slices.ContainsFunc(entries, func(entry string) bool { return !slices.Contains(accepted, entry) }) {
		verdict.Condition.Reason = v2alpha1.ReasonSecretLost
		verdict.Condition.Message = k.describeLoss(lost, entries)
		verdict.Outcome = wait(v2alpha1.ReasonWaitingForSecrets, verdict.Condition.Message)
		return verdict
	}
	verdict.Condition.Reason = v2alpha1.ReasonLossAccepted
	verdict.Condition.Message = "the loss of Secret " + strings.Join(lost, ", ") + " is accepted; there are no new keys yet. " +
		"If it exists and is empty, delete it"
	verdict.Regenerate = before == nil || before.Reason != v2alpha1.ReasonLossAccepted
	return verdict
}

// existed reports whether a missing Secret was there before. Without a list in the record, the condition shows that the keys were
// generated, and so do the host keys, which the same hook makes.
func (k Keys) existed(secret KeySecret, before *metav1.Condition) bool {
	switch {
	case k.Listed:
		return secret.Recorded
	case secret.Rails:
		return before != nil || slices.ContainsFunc(k.Secrets, func(other KeySecret) bool { return other.HostKeys && other.Present })
	}
	return before != nil && before.Status == metav1.ConditionFalse
}

func (k Keys) describeLoss(lost, entries []string) string {
	accept := annotate(k.Core, v2alpha1.AnnotationAcceptLostSecrets, strings.Join(entries, ","))
	if k.Generator != "" {
		accept = fmt.Sprintf("kubectl delete gitlabsecrets -n %s %s", k.Core.Namespace, k.Generator)
	}
	return fmt.Sprintf("Secret %s is missing or has no keys, and stored data depends on it. No hook runs and no pod is replaced until it is back. "+
		"Restore it from a backup, or copy the keys from a running pod; do not restart the pods, which may have the last copy. "+
		"To give up that data and go on with new keys: %s", strings.Join(lost, ", "), accept)
}
