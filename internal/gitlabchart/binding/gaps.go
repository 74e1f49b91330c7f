package binding

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// gap is a dependency that a GitLab component needs and that its release does not provide. An example is the
// Service "gitlab-registry" if Rails is configured to use the registry, but the registry is not installed.
type gap struct {
	kind gapKind
	// name is the name of the Service, the path of the file, or one of the constants for stores and servers.
	name string
	// client is the component that needs the Service or file.
	client string
	// reference is the host or path in the configuration, which the user's values contain if the user chose it.
	reference string
}

// gapKind is the type of a missing dependency.
type gapKind string

const (
	gapService gapKind = "service"
	gapFile    gapKind = "file"
	gapStore   gapKind = "store"
	gapServer  gapKind = "server"
)

// The names of the gaps of kind gapStore. Like all gap names, they are hashed into the identity of a finding.
const (
	uploadsOnDisk       = "uploads"
	imagesOnDisk        = "images"
	gitalyOnDisk        = "repositories"
	pagesOnDisk         = "pages"
	pagesWithoutStore   = "pages without a store"
	backupsToMinIO      = "backups"
	backupsWithoutStore = "backups without a store"
	unsealKeyNotMounted = "unseal key"
)

// The names of the gaps of kind gapServer.
const (
	praefectDatabase      = "praefect"
	openBaoServer         = "openbao"
	gitalyRenamed         = "gitaly"
	registryWithoutTokens = "registry tokens"
)

// Paths inside the containers of the chart.
const (
	uploadsFolder      = "/srv/gitlab/public/uploads"
	defaultPagesFolder = "/srv/gitlab/shared/pages"
	s3cmdSettingsPath  = layout.SecretsFolder + layout.S3cmdSettings
)

// findGaps returns all gaps of the release, including those that the user fills outside the release.
func (r *reader) findGaps() []gap {
	clients := r.findClients()

	var gaps []gap
	for _, a := range r.findAddresses(clients) {
		if !a.Provided {
			gaps = append(gaps, gap{kind: gapService, name: a.Service, client: a.Client, reference: a.Host})
		}
	}

	for _, c := range clients {
		for _, file := range c.requiredFiles() {
			if !c.mayHaveFile(file) {
				gaps = append(gaps, gap{kind: gapFile, name: file, client: c.app, reference: file})
			}
		}
	}

	return slices.Concat(gaps, r.findStoreGaps(clients), r.findServerGaps())
}

// findStoreGaps finds the data that has no storage, or that is written to the temporary disk of a pod.
func (r *reader) findStoreGaps(clients []client) []gap {
	places := r.Of(r.objects, r.namespace).Places

	var gaps []gap
	if places[ID{Kind: RegistryStorage}].isEphemeral() {
		gaps = append(gaps, gap{kind: gapStore, name: imagesOnDisk})
	}
	if slices.ContainsFunc(r.gitalyStatefulSets(), hasEphemeralRepositories) {
		gaps = append(gaps, gap{kind: gapStore, name: gitalyOnDisk})
	}
	if r.lacksUnsealKeyMount() {
		gaps = append(gaps, gap{kind: gapStore, name: unsealKeyNotMounted})
	}
	for _, c := range clients {
		gaps = append(gaps, r.findBackupGaps(c)...)
	}

	webservices := r.workloads(layout.Webservice)
	if len(webservices) == 0 {
		return gaps
	}

	uploadsStore := places[ID{Kind: ObjectStore, Name: "uploads"}]
	if uploadsStore.isEphemeral() && volumeAt(webservices[0], uploadsFolder).isEphemeral() {
		gaps = append(gaps, gap{kind: gapStore, name: uploadsOnDisk})
	}
	return append(gaps, r.findPagesGaps(webservices[0])...)
}

func hasEphemeralRepositories(gitaly *unstructured.Unstructured) bool {
	return repositoriesVolume(gitaly).isEphemeral()
}

// findBackupGaps checks that a backup CronJob has a store to upload to. It ignores all other clients.
func (r *reader) findBackupGaps(c client) []gap {
	if c.object.GetKind() != "CronJob" || !c.usesDefaultS3cmdSettings() {
		return nil
	}
	if len(r.workloads("minio")) > 0 {
		return nil // The default settings work with the bundled MinIO.
	}

	pointsAtMinIO := slices.ContainsFunc(c.files, func(file *configFile) bool {
		return file.name == layout.ConfigureScript && strings.Contains(file.text, "host_base")
	})
	if pointsAtMinIO {
		return []gap{{kind: gapStore, name: backupsToMinIO}}
	}

	// A missing file that the pod requires is a gap already. From chart 10.4 on, the pod starts without this file.
	if !c.mayHaveFile(s3cmdSettingsPath) && !slices.Contains(c.requiredFiles(), s3cmdSettingsPath) {
		return []gap{{kind: gapStore, name: backupsWithoutStore}}
	}
	return nil
}

// usesDefaultS3cmdSettings reports whether the pod runs s3cmd with the configuration file that the chart writes.
func (c client) usesDefaultS3cmdSettings() bool {
	mentions := func(podField, word string) bool {
		return values.AnyString(c.pod.Spec[podField], func(text string) bool { return strings.Contains(text, word) })
	}

	if mentions("containers", "awscli") || mentions("containers", "--s3config") {
		return false
	}
	return mentions("containers", layout.S3cmdSettings) && !mentions("volumes", layout.S3cmdSettings)
}

// findPagesGaps checks that GitLab Pages, if it is enabled, keeps its sites in a bucket or on a persistent volume.
func (r *reader) findPagesGaps(webservice *unstructured.Unstructured) []gap {
	settings := r.productionSettings(layout.Webservice, layout.RailsSettings)
	pages := mapAt(settings, "pages")
	hasOwnStore := values.At(pages, "object_store", "enabled") == true
	hasConsolidatedBucket := values.At(settings, "object_store", "objects", "pages", "bucket") != nil
	if pages["enabled"] != true || hasOwnStore || hasConsolidatedBucket {
		return nil
	}

	localStore := mapAt(pages, "local_store")
	if localStore["enabled"] == false {
		return []gap{{kind: gapStore, name: pagesWithoutStore}}
	}

	folder := cmp.Or(values.StringAt(localStore, "path"), defaultPagesFolder)
	if volumeAt(webservice, folder).isEphemeral() {
		return []gap{{kind: gapStore, name: pagesOnDisk}}
	}
	return nil
}

// findServerGaps finds the missing servers that do not show up as a missing Service.
func (r *reader) findServerGaps() []gap {
	var gaps []gap

	// The chart never creates a database or a user for Praefect.
	if r.fileText(layout.Praefect, layout.PraefectSettings) != "" {
		gaps = append(gaps, gap{kind: gapServer, name: praefectDatabase})
	}

	settings := r.productionSettings(layout.Webservice, layout.RailsSettings)
	openBaoURL := parseURL(values.StringAt(settings, "openbao", "url"))
	if openBaoURL.Host != "" && len(r.workloads(layout.OpenBao)) == 0 {
		gaps = append(gaps, gap{kind: gapServer, name: openBaoServer, reference: openBaoURL.Hostname()})
	}

	// The registry depends on Rails to issue its tokens.
	if values.At(settings, "registry", "enabled") == false && len(r.workloads(layout.Registry)) > 0 {
		gaps = append(gaps, gap{kind: gapServer, name: registryWithoutTokens})
	}

	for _, storage := range mapAt(settings, "repositories", "storages") {
		address := parseURL(values.StringAt(storage, "gitaly_address"))
		if pod := r.podOfHost(address.Hostname()); pod != "" && r.isGitalyRenamed(pod) {
			gaps = append(gaps, gap{kind: gapServer, name: gitalyRenamed, reference: address.Hostname()})
		}
	}

	return gaps
}
