package lint

import (
	"io/fs"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Options configures a run of the checks on one revision of a repository.
type Options struct {
	// Checkers check single resources, and determine which kinds are supported.
	Checkers Checkers
	// Cluster returns the Kubernetes version and the APIs of the named cluster.
	Cluster func(name string) Target
	// NoRender skips the rendering of chart templates.
	NoRender bool
	// Keep retains charts and rendered objects in the result. Otherwise they are dropped to save memory.
	Keep bool
	// Policies returns the policies of a namespace. It is nil if no policies are enforced.
	Policies func(cluster, namespace string) policy.Set

	// Documents limits the run to these documents. If it is nil, all documents of the revision are checked.
	// References are always resolved against the whole revision.
	Documents []*repo.Document
	// Roots are the charts to check in addition to the documents.
	Roots []RootChart
	// Config words the advice that edits the configuration file. If it is nil, that advice has no text to copy.
	Config ConfigAdvisor

	// Checks run in order for each cluster, after all its releases are rendered.
	Checks []Check
	// CRDs are assumed to be installed in every cluster. The field may be nil.
	CRDs *KnownCRDs
	// Cache keeps the results of expensive checks. It may be nil.
	Cache *memo.Cache

	// BaseFiles are the files of the base revision. They are nil without a base.
	BaseFiles fs.FS
	// ChartFiles returns the files from which an entry's HelmRelease loads its chart.
	// If the function or its result is nil, the files of the checked revision are used.
	ChartFiles func(*Entry) fs.FS
	// RunningChart returns the chart version that one of the operator's resources has in the base revision.
	// It is nil if there is no base revision.
	RunningChart func(*Entry) string

	// Overview is true if the whole repository is checked, rather than named paths or a change.
	Overview bool
	// Progress, if not nil, is called once for each finished document. It must be safe for concurrent use.
	Progress func()
}

// ConfigAdvisor returns fixes that have only the text which the configuration file lacks.
type ConfigAdvisor interface {
	// AddRootCharts returns the fix that declares the charts. It is empty if all of them are declared.
	AddRootCharts(roots []RootChart) finding.Fix
	// AddExclude returns the fix that excludes a folder of the repository.
	AddExclude(folder string) finding.Fix
}

// ValuesFilePlaceholder stands in advice for a values file that was not found.
const ValuesFilePlaceholder = "VALUES_FILE"

// RootChart is a chart that is installed from outside the repository, such as an app of apps that is installed by
// hand. No manifest describes such a release, so the user lists it under rootCharts in .portcullis.yaml.
type RootChart struct {
	// Cluster names the cluster that the chart is installed in.
	Cluster string
	// Folder is the path of the chart in the repository.
	Folder string
	gitops.Install
}
