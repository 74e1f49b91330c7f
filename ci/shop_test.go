//go:build bridge

package ci_test

import (
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// shopScript writes an Argo CD Application that applies the folder shop, with a PersistentVolumeClaim in data.yaml and
// a ConfigMap in settings.yaml. It commits nothing, and defines the steps that cases are made of.
const shopScript = `
commit() { git add -A; git -c user.name=test -c user.email=test@example.com commit -qm change; }

# Writes the Application with the given fields in its source.
set_source() {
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

# Commits everything to main, and switches to the branch topic. Arguments go to git init.
start_topic() {
  git init -qb main "$@"
  git remote add origin https://git.example.com/fleet.git
  commit
  git switch -qc topic
}

# Gives the ConfigMap a number where it needs a string.
break_configmap() { echo 'data: {a: 1}' >>shop/settings.yaml; }

# Makes shop a submodule, which the branch topic bumps to a commit without the claim.
delete_claim_in_submodule() {
  mv shop ../shop
  (cd ../shop; git init -qb main; commit)
  git init -qb main
  git -c protocol.file.allow=always submodule add -q "file://$PWD/../shop" shop
  start_topic
  (cd ../shop; git rm -q data.yaml; commit)
  git -C shop -c protocol.file.allow=always pull -q
  commit
}

clone_without_submodule() {
  git clone -q . ../clone
  cd ../clone
  git branch main origin/main
  git remote set-url origin https://git.example.com/fleet.git
}

clone_with_shallow_submodule() {
  clone_without_submodule
  git -c protocol.file.allow=always submodule update -q --init --depth 1
}

# Commits a pointer for the claim, and leaves the file in the work tree, as Git LFS does.
commit_claim_to_lfs() {
  cp shop/data.yaml ../content
  digest=$({ sha256sum || shasum -a 256; } <../content 2>/dev/null | cut -d' ' -f1)
  size=$(($(wc -c <../content)))
  printf 'version https://git-lfs.github.com/spec/v1\noid sha256:%s\nsize %s\n' "$digest" "$size" >shop/data.yaml
  start_topic
  cp ../content shop/data.yaml
}

download_lfs_object() {
  store=.git/lfs/objects/${digest:0:2}/${digest:2:2}
  mkdir -p "$store"
  cp ../content "$store/$digest"
}

mkdir -p repository/shop; cd repository
set_source 'path: shop, targetRevision: main'
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n' >shop/settings.yaml
printf 'apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}\n' >shop/data.yaml
echo 'spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}' >>shop/data.yaml
`

// shopCase is a command that runs in the repository of shopScript.
type shopCase struct {
	name       string
	setup      []string // Shell commands that follow shopScript, and must succeed.
	command    string   // $REVIEW is the path of review.sh.
	wantOutput string   // A regular expression for the output of the command.
	wantExit   int
}

// check runs the case in a new folder, with the folder of built programs on the PATH.
func (c shopCase) check(t *testing.T, programs string) {
	t.Helper()
	const commandMarker, exitMarker = "== command\n", "== exit code "
	script := strings.Join([]string{
		"set -e",
		shopScript,
		strings.Join(c.setup, "\n"),
		"set +e",
		"printf '" + commandMarker + "'",
		c.command,
		`printf "` + exitMarker + `$?"`,
	}, "\n")

	repo := newRepository(t, programs)
	log, failed := repo.sh(t, script,
		"PATH="+programs+":"+os.Getenv("PATH"),
		"HOME="+repo.dir,
		"XDG_CACHE_HOME="+repo.dir,
		"REVIEW="+repo.root+"/ci/review.sh",
	)
	if failed {
		t.Fatalf("the setup failed:\n%s", log)
	}

	_, afterSetup, _ := strings.Cut(log, commandMarker)
	output, exitCode, _ := strings.Cut(afterSetup, exitMarker)
	if exitCode != strconv.Itoa(c.wantExit) {
		t.Errorf("exit code = %s, want %d; output:\n%s", exitCode, c.wantExit, output)
	}
	if !regexp.MustCompile(c.wantOutput).MatchString(output) {
		t.Errorf("output does not match %#q:\n%s", c.wantOutput, output)
	}
}

// checkShopCases runs the cases as parallel subtests.
func checkShopCases(t *testing.T, programs string, cases []shopCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.check(t, programs)
		})
	}
}
