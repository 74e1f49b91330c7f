package binding

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// gapKind is a class of things that pods are told to use.
type gapKind string

const (
	gapService gapKind = "service"
	gapFile    gapKind = "file"
	gapStore   gapKind = "store"
	gapServer  gapKind = "server"
)

// The names of the gaps in stores and servers.
const (
	uploadsOnDisk     = "uploads"
	imagesOnDisk      = "images"
	pagesOnDisk       = "pages"
	pagesWithoutAny   = "pages without a store"
	backupsToMinIO    = "backups"
	backupsWithoutAny = "backups without a store"
	praefectDatabase  = "praefect"
	openBaoServer     = "openbao"
	gitalyOnDisk      = "repositories"
	gitalyPod         = "gitaly"
	registryTokens    = "registry tokens"
)

// gap is something that a component is told to use, and that its release does not provide.
type gap struct {
	kind         gapKind
	name, client string
	// written is how the values have it, if the user chose it.
	written string
}

// gaps lists what the release itself does not provide. The user may provide it.
func (r *reader) gaps() []gap {
	clients := r.clients()
	var out []gap
	for _, a := range r.addresses(clients) {
		if !a.Provided {
			out = append(out, gap{gapService, a.Service, a.Client, a.Host})
		}
	}

	for _, c := range clients {
		for _, file := range c.reads() {
			if !c.has(file) {
				out = append(out, gap{gapFile, file, c.app, file})
			}
		}
	}

	return slices.Concat(out, r.storeGaps(clients), r.serverGaps())
}

var (
	namedFile = regexp.MustCompile(`^(/etc/gitlab/[\w./-]+)$`)
	// readFile matches a tag of ERB that prints a file, whether it exists or not.
	readFile = regexp.MustCompile(
		`<%= ?(?:ERB::Util::url_encode\()?(?:File\.read|YAML\.load_file)\(["'](/etc/gitlab/[\w./-]+)["']\)`,
	)
)

// reads returns the files of Secrets that the containers of the pod read.
func (c client) reads() []string {
	var out []string
	add := func(pattern *regexp.Regexp, text string) {
		for _, found := range pattern.FindAllStringSubmatch(text, -1) {
			if !strings.Contains(text, `exist?("`+found[1]) && !strings.Contains(text, `exist?('`+found[1]) {
				out = append(out, found[1])
			}
		}
	}
	evaluates := false
	for _, container := range c.pod.Containers() {
		for _, word := range values.All[string]([]any{container.Spec["command"], container.Spec["args"]}, nil) {
			out = append(out, layout.RequiredFiles(word)...)
		}
		evaluates = evaluates ||
			slices.ContainsFunc(values.MapsAt(container.Spec, "env"), func(variable map[string]any) bool {
				return variable["name"] == "CONFIG_TEMPLATE_DIRECTORY"
			})
	}

	for _, file := range c.files {
		if evaluates && strings.HasSuffix(file.name, ".erb") {
			add(readFile, file.text)
		}
		// The other components get the settings of webservice too, but only the files that they use.
		if evaluates && c.app == layout.Webservice && file.name == layout.RailsSettings {
			for _, text := range values.All[string](file.settings, nil) {
				add(namedFile, text)
			}
		}
	}

	slices.Sort(out)
	return slices.Compact(out)
}

// has reports whether the pod may have a file. Its init container moves files between folders, so a
// file of that name in any volume counts.
func (c client) has(file string) bool {
	name := path.Base(file)
	for at, text := range values.All[string](c.pod.Spec["volumes"], nil) {
		if lastKey(at) == "path" && path.Base(text) == name {
			return true
		}
	}

	for _, container := range c.pod.Containers() {
		for _, mount := range values.MapsAt(container.Spec, "volumeMounts") {
			if at := path.Clean(
				values.StringAt(mount, "mountPath"),
			); strings.HasPrefix(at, "/etc/gitlab/") &&
				strings.HasPrefix(file+"/", at+"/") {
				return true
			}
		}
	}

	written := regexp.MustCompile(`> *"?\S*/` + regexp.QuoteMeta(name) + `\b`)
	return slices.ContainsFunc(c.files, func(f *configFile) bool {
		return f.name == name || (f.name == layout.ConfigureScript && written.MatchString(f.text))
	})
}

// storeGaps finds the data that goes onto the disk of a pod, or nowhere.
func (r *reader) storeGaps(clients []client) []gap {
	var out []gap
	places := r.Of(r.objects, r.namespace).Places
	if places[ID{Kind: RegistryStorage}].losesData() {
		out = append(out, gap{kind: gapStore, name: imagesOnDisk})
	}
	if slices.ContainsFunc(r.gitalies(), func(u *unstructured.Unstructured) bool {
		return repositoriesOf(u).losesData()
	}) {
		out = append(out, gap{kind: gapStore, name: gitalyOnDisk})
	}

	for _, c := range clients {
		if c.object.GetKind() != "CronJob" || !c.backsUpWithDefaultS3cmd() || len(r.workloads("minio")) > 0 {
			continue
		}
		const settings = layout.SecretsFolder + layout.S3cmdSettings
		toMinIO := func(f *configFile) bool {
			return f.name == layout.ConfigureScript && strings.Contains(f.text, "host_base")
		}
		if slices.ContainsFunc(c.files, toMinIO) {
			out = append(out, gap{kind: gapStore, name: backupsToMinIO})
		} else if !c.has(settings) && !slices.Contains(c.reads(), settings) { // From chart 10.4 on, the pod starts without the file.
			out = append(out, gap{kind: gapStore, name: backupsWithoutAny})
		}
	}

	web := r.workloads(layout.Webservice)
	if len(web) == 0 {
		return out
	}
	if places[ID{
		Kind: ObjectStore,
		Name: "uploads",
	}].losesData() && volumeAt(web[0], "/srv/gitlab/public/uploads").losesData() {
		out = append(out, gap{kind: gapStore, name: uploadsOnDisk})
	}

	settings := table(r.decode(layout.Webservice, layout.RailsSettings), "production")
	pages := table(settings, "pages")
	inBucket := values.At(pages, "object_store", "enabled") == true ||
		values.At(settings, "object_store", "objects", "pages", "bucket") != nil
	switch local := table(pages, "local_store"); {
	case pages["enabled"] != true || inBucket:
	case local["enabled"] == false:
		out = append(out, gap{kind: gapStore, name: pagesWithoutAny})
	case volumeAt(web[0], cmp.Or(values.StringAt(local, "path"), "/srv/gitlab/shared/pages")).losesData():
		out = append(out, gap{kind: gapStore, name: pagesOnDisk})
	}

	return out
}

// backsUpWithDefaultS3cmd reports whether the pod runs s3cmd with the file that the chart writes.
func (c client) backsUpWithDefaultS3cmd() bool {
	mentions := func(field, word string) bool {
		return values.AnyString(c.pod.Spec[field], func(text string) bool { return strings.Contains(text, word) })
	}
	otherSettings := mentions("containers", "awscli") || mentions("containers", "--s3config")
	return mentions("containers", layout.S3cmdSettings) && !otherSettings && !mentions("volumes", layout.S3cmdSettings)
}

// serverGaps finds the servers that have no address of a Service, and that the release does not run.
func (r *reader) serverGaps() []gap {
	var out []gap
	if r.text(layout.Praefect, layout.PraefectSettings) != "" { // The chart creates no database or user for it.
		out = append(out, gap{kind: gapServer, name: praefectDatabase})
	}

	settings := table(r.decode(layout.Webservice, layout.RailsSettings), "production")
	if at := address(
		values.StringAt(settings, "openbao", "url"),
	); at.Host != "" &&
		len(r.workloads(layout.OpenBao)) == 0 {
		out = append(out, gap{kind: gapServer, name: openBaoServer, written: at.Hostname()})
	}
	if values.At(settings, "registry", "enabled") == false && len(r.workloads(layout.Registry)) > 0 {
		out = append(out, gap{kind: gapServer, name: registryTokens})
	}

	for _, storage := range table(settings, "repositories", "storages") {
		at := address(values.StringAt(storage, "gitaly_address"))
		if pod := r.ownPod(at.Hostname()); pod != "" && r.renamed(pod) {
			out = append(out, gap{kind: gapServer, name: gitalyPod, written: at.Hostname()})
		}
	}

	return out
}

// Mount is a Secret without which the pods of a component do not start.
type Mount struct {
	Secret, Client string
	// Keys are those that the pods name.
	Keys []string
	// ClientOfKey has the first component that needs each key.
	ClientOfKey map[string]string
}

var (
	secretName      = regexp.MustCompile(`[\w.-]+`)
	certificateName = regexp.MustCompile(`\bcertname=(\S+)`)
)

// Mounts lists the Secrets that pods need, and that the release neither renders nor generates.
// Generates says whether it generates any: without that, the user creates all of them.
func (f *Files) Mounts(objects []*unstructured.Unstructured, namespace string) (mounts []Mount, generates bool) {
	clients := f.reader(objects, namespace).clients()
	known := references.NewTable()
	provided := map[string]bool{}
	for _, u := range objects {
		generates = generates || u.GetKind() == "GitLabSecrets"
		for _, p := range known.Provides(u, namespace) {
			provided[p.Name] = provided[p.Name] || p.Kind == "Secret"
		}
	}

	for _, c := range clients {
		for _, name := range c.createdSecrets() {
			provided[name], generates = true, true
		}
	}

	index := map[string]int{}
	for _, c := range clients {
		for _, need := range references.PodSecrets(c.object) {
			if need.Optional || provided[need.Name] {
				continue
			}
			if _, listed := index[need.Name]; !listed {
				index[need.Name] = len(mounts)
				mounts = append(mounts, Mount{Secret: need.Name, Client: c.app, ClientOfKey: map[string]string{}})
			}
			mount := &mounts[index[need.Name]]
			if need.Key != "" && !slices.Contains(mount.Keys, need.Key) {
				mount.Keys = append(mount.Keys, need.Key)
				mount.ClientOfKey[need.Key] = c.app
			}
		}
	}

	return mounts, generates
}

// createdSecrets returns the words of the scripts with which a Job creates Secrets. Their names are among those.
func (c client) createdSecrets() []string {
	if c.object.GetKind() != "Job" {
		return nil
	}

	var scripts, out []string
	for _, file := range c.files {
		scripts = append(scripts, file.text)
	}

	for _, text := range values.All[string](c.pod.Spec["containers"], nil) {
		scripts = append(scripts, text)
	}

	for _, script := range scripts {
		if !strings.Contains(script, "create secret") {
			continue
		}
		out = append(out, secretName.FindAllString(comment.ReplaceAllString(script, ""), -1)...)
		if name := certificateName.FindStringSubmatch(script); name != nil {
			out = append(out, name[1]+"-ca", name[1]+"-chain")
		}
	}

	return out
}
