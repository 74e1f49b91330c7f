package decision

import (
	"fmt"
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// AwaitCopy reports whether the workloads mount a deleted Secret, whose copy the values name. A new pod would not start.
func (k *Keys) AwaitCopy() bool {
	return k != nil && slices.ContainsFunc(k.Secrets, func(s KeySecret) bool { return s.Copied })
}

// CopyNotApplied returns the condition KeysPresent for a reconcile that ends before the workloads use such a copy. It is nil if the
// change is on its way. A Secret that was reported stays so until the change is applied.
func CopyNotApplied(k *Keys, e Ending) *metav1.Condition {
	if !k.AwaitCopy() || e.Stage >= Upgrading {
		return nil
	}
	preparing := e.Stage == Preparing && !e.hookStuck()
	onItsWay := e.waitsBriefly() || e.callFailed() || preparing
	if onItsWay && !apimeta.IsStatusConditionFalse(k.Core.Status.Conditions, v2alpha1.ConditionKeysPresent) {
		return nil
	}
	var causes []string
	for _, s := range k.Secrets {
		if s.Copied {
			causes = append(causes, fmt.Sprintf("Secret %s is missing or has no keys, and the change to Secret %s is not applied yet. "+
				"Do not restart any pod. Copy Secret %[2]s to the name %[1]s", s.Name, s.Copy))
		}
	}
	return &metav1.Condition{
		Type: v2alpha1.ConditionKeysPresent, Status: metav1.ConditionFalse, Reason: v2alpha1.ReasonSecretLost, Message: strings.Join(causes, ". "),
	}
}
