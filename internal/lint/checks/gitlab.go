package checks

import (
	"context"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// checkGitLabReleases checks each release of the GitLab chart against the other objects of its cluster, such as the
// Secrets that its values refer to. GitLabCore resources are skipped, because their own check covers this.
func checkGitLabReleases(ctx context.Context, cluster *lint.Cluster) error {
	// Releases are visited concurrently, but Cluster.ProviderIndex is not safe for concurrent use.
	var indexMutex sync.Mutex

	return cluster.ForEachRendered(ctx, func(entry *lint.Entry) {
		release := entry.Release
		server := cluster.APIServerOfRelease(entry)
		if release.GitOps == nil || server == nil || !installsGitLab(cluster, release) {
			return
		}

		input, _ := release.GitLabInput() // Other charts were ruled out above.
		checkGitLabSecretContents(entry, server, input)

		indexMutex.Lock()
		defer indexMutex.Unlock()
		input.Surroundings = gitLabSurroundings(ctx, cluster, entry, cluster.ProviderIndex(server))

		versionFaults := gitlabchart.Check(input, gitlabchart.OfVersions)
		input.Current.VersionRefused = finding.Refused(versionFaults)

		entry.Add(gitlabchart.Check(input, gitlabchart.OfSurroundings, gitlabchart.OfAddresses)...)
	})
}

// installsGitLab reports whether a release installs the GitLab chart.
// The usual answer, no, is cached, because finding it unpacks and loads the chart.
func installsGitLab(cluster *lint.Cluster, release *lint.Release) bool {
	cache := cacheForRelease(cluster, release)
	isOtherChart := cache.Holds(memo.Sum("installs no GitLab", release.Inputs), func() bool {
		_, found := gitops.GitLabOf(release.Tools, release.Chart, release.Effective)
		return !found
	})

	return !isOtherChart
}

// checkGitLabSecretContents validates the Secret keys that GitLab reads, if the repository has their content.
func checkGitLabSecretContents(entry *lint.Entry, server *lint.APIServer, input gitlabchart.Input) {
	uses := input.Current.Settings.SecretUses()
	if !input.Current.Incomplete { // Otherwise, values that are not known may name the backup bucket.
		uses = append(uses, input.Current.Settings.BackupUses(settings.InstallerBackup{})...)
	}

	for _, use := range uses {
		content, found := readSecretKey(server, entry.Release.Key.Namespace, use.Name, use.Key)
		if !found {
			continue
		}
		if problem := use.Problem(content); problem != "" {
			entry.Add(use.Fault(problem))
		}
	}
}

// readSecretKey returns one key of a Secret manifest. It ignores the Secrets that charts render.
func readSecretKey(server *lint.APIServer, namespace, name, key string) (content string, found bool) {
	for _, obj := range server.Objects {
		isSecretManifest := !obj.Rendered && obj.GetKind() == "Secret"
		if isSecretManifest && obj.GetName() == name && obj.AppliedNamespace() == namespace {
			content, found = obj.Entry.Document.Data[key]
			return content, found
		}
	}

	return "", false
}

// gitLabSurroundings describes the rest of the cluster to the rules of package gitlabchart.
func gitLabSurroundings(
	ctx context.Context,
	cluster *lint.Cluster,
	entry *lint.Entry,
	index *lint.Index,
) gitlabchart.Surroundings {
	release := entry.Release

	surroundings := lint.GitLabSurroundings(entry, cluster.Entries)
	if len(index.Gaps) > 0 {
		surroundings.Partial = true // Some parts of the cluster could not be built or rendered.
	}
	surroundings.Released = release.Charts.NewestGitLab(ctx, release.GitOps.Chart)
	surroundings.Secret = func(name, _ string) gitlabchart.Presence {
		return secretPresence(index, release, name)
	}

	return surroundings
}

// secretPresence returns Present if an object outside the release provides a Secret.
// The release's own objects do not count, because the rules read those directly.
func secretPresence(index *lint.Index, release *lint.Release, name string) gitlabchart.Presence {
	id := object.ID{Kind: "Secret", Namespace: release.Key.Namespace, Name: name}
	for _, provided := range index.Find(id) {
		if !slices.Contains(release.Rendered.WithHooks(), provided.By) {
			return gitlabchart.Present
		}
	}

	return gitlabchart.Unknown
}
