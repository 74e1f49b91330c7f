package v2alpha1

// ConditionKeysPresent says that the Secrets which the stored data of a GitLabCore depends on exist. It is absent until one of them
// was seen.
const ConditionKeysPresent = "KeysPresent"

// The reasons of the condition KeysPresent. The last two are also those of its events (Warning).
const (
	// ReasonKeysFound says that none of them is missing.
	ReasonKeysFound = "KeysFound"
	// ReasonSecretLost says that one was deleted or emptied. No hook runs and nothing is applied meanwhile.
	ReasonSecretLost = "SecretLost"
	// ReasonSecretMissing is ReasonSecretLost for a Secret that decrypts no data, such as a certificate or a password.
	ReasonSecretMissing = "SecretMissing"
	// ReasonLossAccepted says that each missing one is named by AnnotationAcceptLostSecrets, and has no new keys yet.
	ReasonLossAccepted = "LossAccepted"
)

// AnnotationAcceptLostSecrets lists, separated by commas, the lost Secrets that may get new keys. Each entry is NAME@TIME, as the
// condition KeysPresent has it, so that one that is left behind does not accept a later loss.
const AnnotationAcceptLostSecrets = "operator.gitlab.com/accept-lost-secrets"
