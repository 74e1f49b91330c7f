//go:build bridge

package ci_test

import (
	"os"
	"os/exec"
	"regexp"
	"testing"
)

// shop writes an Application with a claim and a ConfigMap. The functions are the steps of the scenarios below.
const shop = `
commit() { git add -A; git -c user.name=test -c user.email=test@example.com commit -qm change; }
application() {
  cat >app.yaml <<END
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop, namespace: argocd}
spec:
  project: default
  destination: {server: "https://kubernetes.default.svc", namespace: shop}
  source: {repoURL: "https://git.example.com/fleet.git", $1}
  syncPolicy: {automated: {prune: true}, syncOptions: [CreateNamespace=true]}
END
}
start() { git init -qb main "$@"; git remote add origin https://git.example.com/fleet.git; commit; git switch -qc topic; }
spoil() { echo 'data: {a: 1}' >>shop/settings.yaml; }
submodule() {
  mv shop ../shop; (cd ../shop; git init -qb main; commit)
  git init -qb main; git -c protocol.file.allow=always submodule add -q "file://$PWD/../shop" shop; start
  (cd ../shop; git rm -q data.yaml; commit); git -C shop -c protocol.file.allow=always pull -q; commit
}
clone() { git clone -q . ../clone; cd ../clone; git branch main origin/main; git remote set-url origin https://git.example.com/fleet.git; }
# in_lfs commits a pointer for the claim, and leaves the file in the work tree, as Git LFS does.
in_lfs() {
  cp shop/data.yaml ../content; digest=$({ sha256sum || shasum -a 256; } <../content 2>/dev/null | cut -d' ' -f1)
  printf 'version https://git-lfs.github.com/spec/v1\noid sha256:%s\nsize %s\n' "$digest" "$(($(wc -c <../content)))" >shop/data.yaml
  start; cp ../content shop/data.yaml
}
downloaded() { store=.git/lfs/objects/${digest:0:2}/${digest:2:2}; mkdir -p "$store"; cp ../content "$store/$digest"; }
mkdir -p repository/shop; cd repository
application 'path: shop, targetRevision: main'
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n' >shop/settings.yaml
printf 'apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}\n' >shop/data.yaml
echo 'spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}' >>shop/data.yaml
`

func TestGitAsPipelinesHaveIt(t *testing.T) {
	const (
		base     = "portcullis validate --base main ."
		lost     = `error: .*data.*\[DataLoss\](?s:.*)exit 1`
		spoilt   = `settings.yaml:4:.*FieldInvalid(?s:.*)exit 1`
		passed   = `^[^\[]*exit 0`
		shallow  = "submodule; clone; git -c protocol.file.allow=always submodule update -q --init --depth 1"
		excluded = "printf 'version: 1\nexclude: [shop]\n' >.portcullis.yaml; "
		elsewise = "mkdir other; cp shop/settings.yaml other; start; "
		queue    = `GITHUB_REF_NAME=gh-readonly-queue/release/next/pr-1-abc RUNNER_TEMP=.. GITHUB_STEP_SUMMARY=../summary bash "$REVIEW" github`
		queued   = "application 'path: shop, targetRevision: release/next'; spoil; start; git update-ref refs/remotes/origin/release/next main; "
		quality  = `CI_MERGE_REQUEST_DIFF_BASE_SHA=$(git rev-parse main) bash "$REVIEW" gitlab >../log; echo "job $?"; grep check_name gl-code-quality-report.json`
	)
	programs := buildPrograms(t)
	for name, c := range map[string]struct{ setup, run, want string }{
		"submodule bump":                 {"submodule", base, lost},
		"shallow submodule":              {shallow, base, `\.gitmodules:1.*shop is not compared.*git fetch origin [0-9a-f]{40}(?s:.*)exit 2`},
		"shallow submodule in the diff":  {shallow, "portcullis diff --base main", `shop is not compared(?s:.*)exit 2`},
		"submodule not checked out":      {"submodule; clone", base, `git submodule update --init(?s:.*)exit 2`},
		"submodule left behind":          {"submodule; git -C shop checkout -q HEAD~", base, `git submodule update --init(?s:.*)exit 2`},
		"excluded and applied submodule": {excluded + shallow, base, `shop is not compared(?s:.*)exit 2`},
		"excluded submodule":             {excluded + "cp -r shop other; application 'path: other, targetRevision: main'; " + shallow, base, passed},
		"unchanged file in LFS":          {"in_lfs", base, passed},
		"removed file in LFS":            {"in_lfs; downloaded; rm shop/data.yaml", base, lost},
		"file in LFS not downloaded":     {"in_lfs; rm shop/data.yaml", base, `data.yaml is not compared.*git lfs(?s:.*)exit 2`},
		"pointer in the work tree":       {"in_lfs; downloaded; git checkout -q .", base, `data.yaml is not compared.*git lfs(?s:.*)exit 2`},
		"chart archive as a pointer": {
			"in_lfs; mkdir shop/charts; git show main:shop/data.yaml >shop/charts/db-1.0.0.tgz; printf 'apiVersion: v2\nname: shop\nversion: 1.0.0\n' >shop/Chart.yaml",
			"portcullis validate .", `warning: .*pointer of Git LFS.*git lfs pull(?s:.*)exit 2`,
		},
		"sparse checkout":           {elsewise + "git sparse-checkout set other", base, passed},
		"loss in a sparse checkout": {elsewise + "git sparse-checkout set shop; rm shop/data.yaml", base, lost},
		"move out of a sparse checkout": {
			elsewise + "mv shop/data.yaml other; commit; git sparse-checkout set shop", base,
			`(?s)other/data.yaml is not compared.*warning: .*unless it moved to other/data.yaml.*exit 2`,
		},
		"reftable":             {"application 'path: shop, targetRevision: topic'; start --ref-format=reftable; spoil", "portcullis validate .", spoilt},
		"base branch":          {"application 'path: shop, targetRevision: develop'; start; git branch develop; rm shop/data.yaml", "portcullis validate --base develop .", lost},
		"base branch, remote":  {"application 'path: shop, targetRevision: a/b'; start; git update-ref refs/remotes/up/a/b main; rm shop/data.yaml", "portcullis validate --base up/a/b .", lost},
		"base tag stays fixed": {"application 'path: shop, targetRevision: stable'; start; git tag stable; rm shop/data.yaml", "portcullis validate --base stable .", `exit 0`},
		"tag prefix": {
			"application 'path: shop, targetRevision: 1.0.*, tagPrefix: shop/'; start; git tag shop/1.0.0; spoil; commit; git tag 1.0.7", "portcullis validate .", passed,
		},
		"newest tag with the prefix": {
			"application 'path: shop, targetRevision: 1.0.*, tagPrefix: shop/'; start; git tag shop/1.0.2; spoil; commit; git tag shop/1.0.10; git switch -q main",
			"portcullis validate .", `FieldInvalid(?s:.*)exit 1`,
		},
		"tag prefix with a version": {
			"application 'path: shop, targetRevision: 1.0.0, tagPrefix: shop/'; start; git tag shop/1.0.0; spoil; commit; git tag 1.0.0", "portcullis validate .", passed,
		},
		"old finding in a merge queue": {queued + ":", queue, `exit 0`},
		"loss in a merge queue":        {queued + "rm shop/data.yaml; commit", queue, `title=DataLoss(?s:.*)exit 1`},
		"Code Quality keeps the old":   {"spoil; start", quality, `^job 0\n.*FieldInvalid.*\nexit 0`},
		"Code Quality adds the new":    {"spoil; start; rm shop/data.yaml", quality, `^job 1\n.*FieldInvalid.*\n.*DataLoss.*\nexit 0`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name == "reftable" && exec.CommandContext(t.Context(), "git", "init", "-q", "--ref-format=reftable", t.TempDir()).Run() != nil {
				t.Skip("needs Git 2.45 or later")
			}
			r := newRepository(t, programs)
			script := "set -e; exec 3>&1 >setup.log 2>&1; trap 'cat \"$HOME/setup.log\" >&3' ERR\n" + shop + c.setup +
				"\ntrap - ERR; set +e; exec >&3 2>&3\n" + c.run + "\necho \"exit $?\""
			out, _ := r.sh(t, script, "PATH="+programs+":"+os.Getenv("PATH"), "HOME="+r.dir, "XDG_CACHE_HOME="+r.dir, "REVIEW="+r.root+"/ci/review.sh")
			if !regexp.MustCompile(c.want).MatchString(out) {
				t.Errorf("want %s in:\n%s", c.want, out)
			}
		})
	}
}
