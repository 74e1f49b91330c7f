package compare

import (
	"io/fs"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// A commit has only the ciphertext of a file that git-crypt encrypts, even if the work tree is unlocked.
// So an edit of such a file cannot be compared.

// LockedEdits returns the changed files that git-crypt locks in either revision, and that may reach a cluster.
func (c *Comparison) LockedEdits() []string {
	names := c.Head.files.lockedEdits()
	if len(names) == 0 {
		return nil
	}

	uses := c.collectFileUses(PathScope{})
	links := c.Head.files.changesUnder(".").links
	isUnused := func(name string) bool { return uses.useIncludingLinks(name, links) == useNone }

	return slices.DeleteFunc(slices.Clone(names), isUnused)
}

func (f *fileChanges) findLockedEdits() []string {
	var names []string
	for _, name := range f.changesUnder(".").names {
		// The attribute is tested first, because a partial clone may not have the content of other files.
		isLocked := func(s *repo.Snapshot) bool { return s.IsEncryptedInGit(name) && s.IsGitCryptEncrypted(name) }
		if isLocked(f.base) || isLocked(f.head) {
			names = append(names, name)
		}
	}

	return names
}

// addLockedEdits marks the changed locked files as hidden, unless nothing reads them.
func (u *fileUses) addLockedEdits() {
	for _, name := range u.head.files.lockedEdits() {
		isReported := func(side *Side) bool {
			return slices.ContainsFunc(side.Entries, func(entry *lint.Entry) bool {
				return side.repositoryPath(entry.Document.File) == name || side.reportsLockedFile(entry, name)
			})
		}

		if u.useOf(name) != useNone || slices.ContainsFunc(u.sides(), isReported) {
			u.add(useHidden, name)
		}
	}
}

// reportsLockedFile reports whether an entry has the finding that a file is locked.
func (s *Side) reportsLockedFile(entry *lint.Entry, name string) bool {
	return slices.ContainsFunc(entry.Findings, func(f lint.Finding) bool {
		return f.Unchecked == repo.CauseGitCrypt && s.repositoryPath(f.File) == name
	})
}

// lacksEditedValues reports whether a release is rendered without a locked values file that the change adds or edits.
// A comparison of that render would take the chart's defaults for the values of the file, and find false changes.
func (s *Side) lacksEditedValues(entry *lint.Entry) bool {
	if entry.Release.GitOps == nil || len(entry.Release.Missing) == 0 {
		return false
	}

	return slices.ContainsFunc(s.files.lockedEdits(), func(name string) bool {
		// A release that is deleted with its file must keep its objects, so that their loss is found.
		if _, err := fs.Stat(s.files.head.Files, name); err != nil {
			return false
		}

		return s.reportsLockedFile(entry, name) || s.hasLockedFileInValuesFrom(entry, name)
	})
}

// hasLockedFileInValuesFrom reports whether a generator has put a locked file into an object of spec.valuesFrom.
func (s *Side) hasLockedFileInValuesFrom(entry *lint.Entry, name string) bool {
	content, _ := fs.ReadFile(s.Snapshot.Files, name) // Only one revision may have the file.
	isFile := func(encoded string) bool {
		ciphertext, isLocked := values.DecodeLocked(encoded)
		return isLocked && slices.Equal(ciphertext, content)
	}

	helmRelease := entry.Installer()
	resources := s.Snapshot.Cluster(entry.Cluster)

	return slices.ContainsFunc(values.MapsAt(helmRelease.Object, "spec", "valuesFrom"), func(ref map[string]any) bool {
		kind := values.StringAt(ref, "kind")
		source := resources.Resource("", kind, helmRelease.GetNamespace(), values.StringAt(ref, "name"))

		return values.AnyString(source, isFile)
	})
}

// isInSecretFile reports whether an object is written in a file that Git encrypts.
func (n *Node) isInSecretFile() bool {
	snapshot := n.Side.Snapshot

	// Finding the file of an object can take another build.
	return n.Release == nil && snapshot.HasSecretFiles() && snapshot.IsEncryptedInGit(n.ownFile())
}

// revealsSecret reports whether an edit sets a secret, or is in a file that Git encrypts in either revision.
func (c *Comparison) revealsSecret(edit Edit) bool {
	file := edit.Cause.File

	return edit.setsSecret() || c.Head.files.secretFileCache.Get(file, func() bool {
		return c.Head.Snapshot.IsSecretFile(file) || c.Base.Snapshot.IsSecretFile(file)
	})
}
