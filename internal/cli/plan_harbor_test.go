package cli_test

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// harborYAML is a resource of the namespace registry. More is further top-level YAML.
func harborYAML(kind, name, spec string, more ...string) string {
	if kind == "Project" && !strings.Contains(spec, "public") {
		spec = "public: false, " + spec
	}
	if kind != "HarborConnection" {
		spec = "harborConnectionRef: {name: harbor}, " + spec
	}
	return "---\napiVersion: harbor.harbor-operator.io/v1alpha1\nkind: " + kind + "\nmetadata: {name: " + name + ", namespace: registry}\n" +
		"spec: {" + spec + "}\n" + strings.Join(more, "\n") + "\n"
}

func robotYAML(name, project, spec string) string {
	return harborYAML("Robot", name, "level: project, permissions: [{kind: project, projectRef: {name: "+project+"}, access: [{resource: repository, action: pull}]}], "+spec)
}

// runHarbor runs the command in a folder with files, and returns both outputs.
func runHarbor(t *testing.T, files map[string]string, cluster cli.Cluster, args string) (int, string) {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		if err := errors.Join(os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755), os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	var out strings.Builder
	code := cli.Run(t.Context(), cli.Env{
		Name: "portcullis", Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, DirFS: os.DirFS, WorkingDir: dir, Now: time.Now,
		Lookup: func(name string) (string, bool) {
			value, set := map[string]string{"HARBOR_PASSWORD": fakeharbor.Password}[name]
			return value, set
		},
		Connect: func(cli.ClusterFlags) (cli.Cluster, error) { return cluster, nil },
	}, strings.Fields(strings.ReplaceAll(args, "DIR", dir)))
	return code, out.String()
}

func TestPlanHarbor(t *testing.T) {
	harbor := fakeharbor.Start(t)
	harbor.Add("projects", fakeharbor.Object{"name": "shop", "project_id": 1.0, "metadata": fakeharbor.Object{"public": "false"}})
	harbor.Add("users", fakeharbor.Object{"username": "bob", "user_id": 2.0, "email": "bob@example.com", "realname": "bob"})
	public := harborYAML("Project", "shop", "public: true")
	connection := func(name string) string {
		return harborYAML("HarborConnection", name, "baseURL: https://"+name+".example.com, credentials: {username: admin, passwordSecretRef: {name: admin}}")
	}
	for _, c := range []struct {
		name, resources, existing, args, forbidden string
		code                                       int
		want                                       string
	}{
		{name: "new", resources: harborYAML("Project", "web", "") + robotYAML("ci", "web", ""), want: "create     Project registry/web\ncreate     Robot registry/ci\n"},
		{name: "changed", resources: public, want: "update     Project registry/shop\n             changes: public\n"},
		{name: "namespace", resources: strings.Replace(public, ", namespace: registry", "", 1), args: "-n team", want: "Project team/shop"},
		{name: "assumed", resources: public, want: "taken to manage an object that Harbor has already: 1"},
		{name: "not managed", resources: public, existing: "apiVersion: v1\nkind: List\nitems: []\n", code: 1, want: "Conflict: Harbor already has"},
		{name: "adopted", resources: public, args: "--default-creation-policy CreateOrAdopt -o json", want: `"action": "adopt"`},
		{name: "markdown", resources: public, args: "-o markdown", want: "| update | `Project registry/shop` | `changes: public` |"},
		{name: "secret", resources: harborYAML("User", "bob", "email: bob@example.com, passwordSecretRef: {name: bob, key: password}"), want: "not compared: passwordSecretRef"},
		{name: "typo", resources: public + robotYAML("ci", "shpo", ""), code: 1, want: `did you mean "shop"?`},
		{name: "invalid", resources: harborYAML("Project", "web", "public: 3"), code: 1, want: "spec.public"},
		{name: "other address", resources: public + connection("harbor"), want: "The resources name https://harbor.example.com"},
		{
			name: "two Harbors", code: 2, want: "several Harbors",
			resources: public + connection("harbor") + connection("second") + strings.Replace(harborYAML("Project", "web", ""), "{name: harbor}", "{name: second}", 1),
		},
		{name: "not readable", resources: harborYAML("User", "bob", "email: bob@example.com, creationPolicy: Adopt"), forbidden: "/users", code: 2, want: "1 failed"},
		{name: "nothing", resources: "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n", code: 2, want: "no Harbor resources"},
		{name: "broken export", resources: public, existing: "a: [", code: 2, want: "--existing"},
		{name: "prune alone", resources: public, args: "--prune", code: 2, want: "needs --existing"},
	} {
		if harbor.Heal(); c.forbidden != "" {
			harbor.Fail(fakeharbor.Fault{Path: c.forbidden, Status: http.StatusForbidden})
		}
		if c.existing != "" {
			c.args += " --existing DIR/existing.yaml"
		}
		code, out := runHarbor(t, map[string]string{"git/harbor.yaml": c.resources, "existing.yaml": c.existing}, nil, "plan harbor DIR/git --url "+harbor.URL+" "+c.args)
		if code != c.code || !strings.Contains(out, c.want) || strings.Contains(out, fakeharbor.Password) {
			t.Errorf("%s: exit %d\n%s", c.name, code, out)
		}
	}
	for _, request := range harbor.Requests() {
		if !strings.HasPrefix(request, "GET ") && !strings.HasPrefix(request, "HEAD ") {
			t.Errorf("plan sent %s", request)
		}
	}
}

func TestHarborChanges(t *testing.T) {
	shop, store := harborYAML("Project", "shop", ""), harborYAML("Project", "store", "name: shop")
	rule := func(name, project, spec string) string {
		return harborYAML("ImmutableTagRule", name, "projectRef: {name: "+project+"}, tagSelectors: [{pattern: 'v*'}], "+spec)
	}
	retention := func(name, count string) string {
		return harborYAML("RetentionPolicy", name, "projectRef: {name: shop}, trigger: {settings: {cron: '0 0 0 * * *'}}, "+
			"rules: [{template: latestPushedK, params: {latestPushedK: "+count+"}}]")
	}
	user := func(name, spec string) string {
		return harborYAML("User", name, "email: ci@example.com, passwordSecretRef: {name: ci, key: password}, "+spec)
	}
	label := func(name, spec string) string {
		return harborYAML("Label", name, "scope: p, projectRef: {name: shop}, "+spec)
	}
	gc := func(name, parameters string) string {
		return harborYAML("GCSchedule", name, "schedule: {type: Custom, cron: '0 0 4 * * 6'}, parameters: {"+parameters+"}")
	}
	member := func(project, username string) string {
		return harborYAML("Member", project+"-member", "projectRef: {name: "+project+"}, role: guest, memberUser: {username: "+username+"}")
	}
	connected := func(resources, host string) string {
		return resources + harborYAML("HarborConnection", "harbor", "baseURL: https://"+host+".example.com, credentials: {username: admin, passwordSecretRef: {name: admin}}")
	}
	moved := strings.NewReplacer("namespace: registry", "namespace: team").Replace
	orphaned := harborYAML("Project", "shop", "deletionPolicy: Orphan")
	memberByRef := harborYAML("Member", "ci", "projectRef: {name: shop}, role: guest, memberUser: {userRef: {name: ci}}")
	systemRobot := strings.Replace(robotYAML("ci", "shop", ""), "level: project", "level: system", 1)
	robot := shop + robotYAML("ci", "shop", "")
	for name, c := range map[string]struct{ before, after, applier, want string }{
		"robot removed":            {robot, shop, "prune: true", "TokenRevoked"},
		"robot not pruned":         {robot, shop, "prune: false", ""},
		"robot orphaned":           {shop + robotYAML("ci", "shop", "deletionPolicy: Orphan"), shop, "prune: true", ""},
		"account renamed":          {robot, shop + robotYAML("push", "shop", ""), "prune: true", "TokenRevoked"},
		"robot renamed":            {robot, shop + robotYAML("push", "shop", "name: ci"), "prune: true", "TokenSecretRenamed"},
		"advice followed":          {robot, store + robotYAML("push", "store", "name: ci, secretRef: {name: ci-secret}"), "prune: true", ""},
		"secret renamed":           {robot, shop + robotYAML("ci", "shop", "secretRef: {name: token}"), "prune: true", ""},
		"nonce":                    {robot, shop + robotYAML("ci", "shop", "tokenNonce: a"), "prune: true", "TokenRevoked"},
		"reference changed":        {robot, store + robotYAML("ci", "store", ""), "prune: true", "UpdateRefused"},
		"reference forced":         {robot, store + robotYAML("ci", "store", ""), "prune: true, force: true", "TokenRevoked"},
		"public":                   {shop, harborYAML("Project", "shop", "public: true"), "prune: true", "ProjectMadePublic"},
		"public and renamed":       {shop, harborYAML("Project", "store", "name: shop, public: true"), "prune: true", "ProjectMadePublic"},
		"new public project":       {shop, shop + harborYAML("Project", "open", "public: true"), "prune: true", ""},
		"retention renamed":        {shop + retention("a", "10"), shop + retention("b", "2"), "prune: true", "RetentionKeepsLess"},
		"rule removed":             {shop + rule("v", "shop", ""), shop, "prune: true", "ImmutabilityRemoved"},
		"rule disabled":            {shop + rule("v", "shop", ""), shop + rule("v", "shop", "disabled: true"), "prune: true", "ImmutabilityRemoved"},
		"rule renamed":             {shop + rule("v", "shop", ""), store + rule("w", "store", "scopeSelectors: {repository: [{pattern: '**'}]}"), "prune: true", ""},
		"rule goes with a project": {shop + rule("v", "shop", ""), harborYAML("Project", "other", ""), "prune: true", "ImmutabilityRemoved"},
		"user renamed":             {user("ci", ""), user("release", ""), "prune: true", "DeletedByRename"},
		"user renamed by force":    {user("ci", ""), user("ci", "name: release"), "prune: true, force: true", "DeletedByRename"},
		"rule of an orphan":        {harborYAML("Project", "shop", "deletionPolicy: Orphan") + rule("v", "shop", ""), user("ci", ""), "prune: true", "ImmutabilityRemoved"},
		"user keeps its name":      {user("ci", ""), user("release", "name: ci"), "prune: true", ""},
		"user orphaned":            {user("ci", "deletionPolicy: Orphan"), user("release", ""), "prune: true", ""},
		"user not pruned":          {user("ci", ""), user("release", ""), "prune: false", ""},
		"another user":             {user("ci", ""), harborYAML("User", "bob", "email: bob@example.com, passwordSecretRef: {name: bob, key: p}"), "prune: true", ""},
		"label renamed":            {shop + label("a", ""), shop + label("b", ""), "prune: true", "DeletedByRename"},
		"label keeps its name":     {shop + label("a", ""), shop + label("b", "name: a"), "prune: true", ""},
		"label removed":            {shop + label("a", "") + label("b", ""), shop + label("c", "name: b"), "prune: true", ""},
		"project renamed":          {shop, harborYAML("Project", "store", ""), "prune: true", "DeletedByRename"},
		"project with its member":  {shop + member("shop", "bob"), harborYAML("Project", "web", "public: true") + member("web", "bob"), "prune: true", "DeletedByRename"},
		"project gets a prefix":    {shop + member("shop", "bob"), harborYAML("Project", "team-shop", ""), "prune: true", "DeletedByRename"},
		"project renamed by force": {shop, harborYAML("Project", "shop", "name: store"), "prune: true, force: true", "DeletedByRename"},
		"orphan renamed":           {orphaned, harborYAML("Project", "store", ""), "prune: true", ""},
		"another team's project":   {shop + member("shop", "bob"), harborYAML("Project", "web", "") + member("web", "eve"), "prune: true", ""},
		"project still named":      {orphaned + retention("a", "3"), retention("a", "3"), "prune: true", "ReferenceMissing"},
		"project in a permission":  {orphaned + systemRobot, systemRobot, "prune: true", "ReferenceMissing"},
		"project not pruned":       {orphaned + retention("a", "3"), retention("a", "3"), "prune: false", ""},
		"project named as before":  {shop + retention("a", "3"), store + retention("a", "3"), "prune: true", "ReferenceMissing"},
		"user still named":         {shop + user("ci", "") + memberByRef, shop + memberByRef, "prune: true", "ReferenceMissing"},
		"project moved":            {connected(shop, "a"), moved(connected(shop, "a")), "prune: true", "DeletedByMove"},
		"orphaned too late":        {connected(shop, "a"), moved(connected(orphaned, "a")), "prune: true", "DeletedByMove"},
		"orphan moved":             {connected(orphaned, "a"), moved(connected(shop, "a")), "prune: true", ""},
		"member of an orphan":      {connected(orphaned+member("shop", "bob"), "a"), moved(connected(shop+member("shop", "bob"), "a")), "prune: true", "DeletedByMove"},
		"another member":           {connected(orphaned+member("shop", "bob"), "a"), moved(connected(shop+member("shop", "eve"), "a")), "prune: true", ""},
		"copy is not pruned":       {connected(shop, "a"), moved(connected(shop, "a")), "prune: false", ""},
		"moved to another Harbor":  {connected(shop, "a"), moved(connected(shop, "b")), "prune: true", "DeletedByRename"},
		"connection not in Git":    {shop, moved(shop), "prune: true", "DeletedByMove"},
		"schedule moved":           {connected(gc("a", ""), "a"), moved(connected(gc("a", ""), "a")), "prune: true", ""},
		"untagged":                 {gc("a", ""), gc("a", "delete_untagged: true"), "prune: true", "UntaggedDeleted"},
		"untagged for real":        {gc("a", "delete_untagged: true, dry_run: true"), gc("a", "delete_untagged: true"), "prune: true", "UntaggedDeleted"},
		"untagged in a dry run":    {gc("a", ""), gc("a", "delete_untagged: true, dry_run: true"), "prune: true", ""},
		"untagged from the start":  {shop, shop + gc("a", "delete_untagged: true"), "prune: true", "UntaggedDeleted"},
		"untagged and renamed":     {gc("a", ""), gc("b", "delete_untagged: true"), "prune: true", "UntaggedDeleted"},
		"untagged as before":       {gc("a", "delete_untagged: true"), gc("b", "delete_untagged: true"), "prune: true", ""},
	} {
		files := map[string]string{"old/registry/harbor.yaml": c.before, "new/registry/harbor.yaml": c.after}
		for _, side := range []string{"old", "new"} {
			files[side+"/clusters/prod/registry.yaml"] = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: registry, namespace: flux-system}\n" +
				"spec: {interval: 10m, path: ./registry, sourceRef: {kind: GitRepository, name: flux-system}, " + c.applier + "}\n"
		}
		_, out := runHarbor(t, files, nil, "validate --base DIR/old DIR/new")
		if c.want == "" && !strings.Contains(out, "0 failed, 0 warnings") || c.want != "" && (!strings.Contains(out, "["+c.want+"]") || strings.Count(out, "harbor.yaml:") != 1) {
			t.Errorf("%s: want %q:\n%s", name, c.want, out)
		}
	}
}

// harborCluster serves only the Harbor kinds.
type harborCluster struct {
	cli.Cluster

	resources []*unstructured.Unstructured
	forbidden string
}

func (harborCluster) Namespace() string { return "registry" }

func (c harborCluster) List(_ context.Context, resource schema.GroupVersionResource, _ string, _ metav1.ListOptions) (*unstructured.UnstructuredList, error) {
	switch {
	case resource.Group != "harbor.harbor-operator.io":
		return nil, apierrors.NewNotFound(resource.GroupResource(), "")
	case resource.Resource == c.forbidden:
		return nil, apierrors.NewForbidden(resource.GroupResource(), "", errors.New("no right"))
	}
	list := &unstructured.UnstructuredList{}
	for _, u := range c.resources {
		if strings.HasPrefix(resource.Resource, strings.TrimSuffix(strings.ToLower(u.GetKind()), "y")) {
			list.Items = append(list.Items, *u)
		}
	}
	return list, nil
}

func TestStatusOfHarbor(t *testing.T) {
	var cluster harborCluster
	for _, text := range []string{
		harborYAML("Project", "shop", "", `status: {conditions: [{type: Ready, status: "True", reason: Reconciled}]}`),
		harborYAML("Project", "web", ""),
		harborYAML("Robot", "ci", "", `status: {username: robot$ci, conditions: [{type: Ready, status: "False", reason: Conflict, message: "taken\nby another"}]}`),
		harborYAML("RetentionPolicy", "ten", "", `status: {schedule: "0 0 0 * * *", forecast: {total: 9, wouldDelete: 2},`,
			`  conditions: [{type: Ready, status: "True"}, {type: DeletesMore, status: "True", reason: ScheduledRun, message: more}]}`),
	} {
		cluster.resources = append(cluster.resources, testfile.Object(t, text))
	}
	for _, c := range []struct {
		args, forbidden string
		code            int
		want            string
	}{
		{want: "Harbor: 2 of 4 resources ready"},
		{want: "Robot registry/ci: Conflict: taken by another\n    Next: "},
		{want: "kubectl -n registry describe robot.harbor.harbor-operator.io ci"},
		{want: "the operator has not seen the current spec"},
		{want: "deletes 2 of 9 artifacts"},
		{want: "RetentionPolicy registry/ten: ScheduledRun: more"},
		{args: "project/shop", want: "1 of 1"},
		{args: "ci -o json", want: `"reason": "Conflict"`},
		{args: "robot/none", code: 2, want: `robot "none" not found`},
		{forbidden: "clusterharborconnections", want: "2 of 4"},
		{forbidden: "robots", code: 2, want: "no right"},
	} {
		cluster.forbidden = c.forbidden
		if code, out := runHarbor(t, nil, cluster, "status "+c.args); code != c.code || !strings.Contains(out, c.want) {
			t.Errorf("status %s: exit %d, want %q:\n%s", c.args, code, c.want, out)
		}
	}
}
