package settings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// SecretUse is a Secret key that a GitLab component reads as configuration. This package reads no Secrets: the caller
// fetches the key's content, passes it to Problem, and turns a problem into a finding with Fault.
type SecretUse struct {
	// Name is the name of the Secret.
	Name string
	// Key is the key in the Secret's data.
	Key string
	// Format is the format that the component expects.
	Format Format
	// Bucket, if set, is the bucket that the content has to name. Problem then checks that instead of the format.
	Bucket string

	// reportAt is the value that findings point to, usually the map {secret: NAME, key: KEY}.
	reportAt setting
	// backupArguments is where the user writes the arguments of the backup that copies the Bucket.
	// It is empty if no backup is turned on.
	backupArguments string
}

// SecretUses returns the Secret keys whose content should be checked, each once. It leaves out a key that is used in
// two formats, which Check reports.
func (r Release) SecretUses() []SecretUse {
	allUses := r.allSecretUses()

	var uses []SecretUse
	for _, use := range allUses {
		hasConflict := slices.ContainsFunc(allUses, func(other SecretUse) bool {
			return use.hasSameKey(other) && use.Format != other.Format
		})
		isDuplicate := slices.ContainsFunc(uses, use.hasSameKey)
		if !hasConflict && !isDuplicate && use.reportAt.hasUserField() {
			uses = append(uses, use)
		}
	}
	return uses
}

// Problem describes the mistake in the key's content, or returns "" if it finds none. It never repeats the content.
func (u SecretUse) Problem(content string) string {
	if u.Bucket != "" {
		return u.bucketProblem(content)
	}
	return u.Format.Problem(content)
}

// Fault returns the finding for a result of Problem. A wrong format is only a warning, because the Secret can change
// independently of the release.
func (u SecretUse) Fault(problem string) finding.Fault {
	if u.Bucket != "" {
		return u.bucketFault(problem)
	}

	message := fmt.Sprintf("needs %s, but the Secret key that it names %s", u.Format.name(), problem)
	return u.formatFault(finding.Warning, message)
}

func (u SecretUse) formatFault(severity finding.Severity, message string) finding.Fault {
	fault := finding.Fault{
		Severity: severity,
		Code:     finding.SecretFormat,
		Message:  message,
		Remedy:   "name a Secret key that holds " + u.Format.example(),
		Value:    values.Digest(map[string]any{message: u.reportAt.value}),
	}
	return fault.At(u.reportAt.origin())
}

func (u SecretUse) hasSameKey(other SecretUse) bool {
	return u.Name == other.Name && u.Key == other.Key
}

// checkSharedSecretKeys reports a Secret key that is used in two formats, such as Rails' object storage connection
// reused for the registry. No content satisfies both, so the Secret does not have to be read.
func (r Release) checkSharedSecretKeys() []finding.Fault {
	uses := r.allSecretUses()

	var faults []finding.Fault
	for _, use := range uses {
		firstUse := uses[slices.IndexFunc(uses, use.hasSameKey)]
		if firstUse.Format == use.Format || !use.reportAt.hasUserField() {
			continue
		}

		// Rails or the registry would not start, whereas backups may be made with another tool.
		severity := finding.Warning
		if use.Format == RegistryStorage {
			severity = finding.Error
		}

		firstPath := firstUse.reportAt.path
		firstField := cmp.Or(firstUse.reportAt.origin().Field, firstPath.String())
		message := fmt.Sprintf("names the same Secret key as %s, so one of the two is wrong", firstField)
		fault := use.formatFault(severity, message).WithoutFixes().WithFix(
			use.fixIfKeyHolds(firstUse.Format, "this field"),
			firstUse.fixIfKeyHolds(use.Format, firstField),
		)

		// Running instances store the digest of an error, so it must not depend on the wording of the message.
		storedKey := fmt.Sprintf(keySharedSecret, firstPath, use.Format.storedKey(), firstUse.Format.storedKey())
		fault.Value = values.Digest(map[string]any{storedKey: use.reportAt.value})
		faults = append(faults, fault)
	}
	return faults
}

// fixIfKeyHolds tells the user to correct the field of this use, in case the shared key has the other format.
func (u SecretUse) fixIfKeyHolds(other Format, field string) finding.Fix {
	return finding.Fix{
		When: "if the key holds " + other.name(),
		Do:   "point " + field + " to a key that holds " + u.Format.example(),
	}
}

// allSecretUses returns the Secret keys that the enabled components read, ordered by format and up to maxFindings.
func (r Release) allSecretUses() []SecretUse {
	root := r.root()

	var uses []SecretUse
	for _, connection := range railsConnections(root) {
		uses = appendSecretUse(uses, connection, "connection", RailsConnection)
	}
	if registry := root.get("registry"); !registry.get("enabled").isFalse() {
		uses = appendSecretUse(uses, registry.get("storage"), "config", RegistryStorage)
	}
	if toolbox := root.get("gitlab.toolbox"); backsUpWithS3cmd(toolbox) {
		uses = appendSecretUse(uses, toolbox.get("backups.objectStorage.config"), "config", S3cmdConfig)
	}
	if root.get(omniAuthPrefix + "enabled").isTruthy() {
		for _, provider := range root.get(omniAuthPrefix + "providers").children() {
			uses = appendSecretUse(uses, provider, "provider", OmniAuthProvider)
		}
	}
	return uses
}

// appendSecretUse appends the key that a map {secret: NAME, key: KEY} references, if it is known and the list has room.
func appendSecretUse(uses []SecretUse, reference setting, defaultKey string, format Format) []SecretUse {
	name := reference.get("secret")
	key := reference.get("key")
	isKnown := name.text() != "" && !name.hasPlaceholder() && !key.hasPlaceholder()
	if !isKnown || len(uses) >= maxFindings {
		return uses
	}

	return append(uses, SecretUse{
		Name:     name.text(),
		Key:      cmp.Or(key.text(), defaultKey),
		Format:   format,
		reportAt: reference,
	})
}

// railsConnections returns the settings that can connect Rails to object storage. That is the consolidated
// object_store if it is enabled, and otherwise one connection for each feature, such as LFS or artifacts.
func railsConnections(root setting) []setting {
	if store := root.get("global.appConfig.object_store"); store.get("enabled").isTruthy() {
		return []setting{store.get("connection")}
	}

	var connections []setting
	for _, feature := range root.get("global.appConfig").children() {
		if feature.key() != "object_store" && !feature.get("enabled").isFalse() {
			connections = append(connections, feature.get("connection"))
		}
	}

	pages := root.get("global.pages")
	if pages.get("enabled").isTruthy() && !pages.get("objectStore.enabled").isFalse() {
		connections = append(connections, pages.get("objectStore.connection"))
	}
	return connections
}

// backsUpWithS3cmd reports whether the toolbox uploads backups with s3cmd, its default tool for S3.
func backsUpWithS3cmd(toolbox setting) bool {
	usesS3 := isOneOf(toolbox.get("backups.objectStorage.backend").text(), "", "s3")
	usesAWSCLI := strings.Contains(toolbox.get("backups.cron.extraArgs").text(), "awscli")
	return !toolbox.get("enabled").isFalse() && usesS3 && !usesAWSCLI
}
