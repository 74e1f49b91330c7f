package judge

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/portcullis-operator/portcullis/test/flux"
)

// Subject is the resource or the rendered object of a finding.
type Subject struct{ Kind, Namespace, Name string }

// Finding is a result of portcullis validate.
type Finding struct {
	Severity, Code, Message, Remedy, File string
	Line                                  int
	Resource, Object                      Subject
	Affects                               []struct {
		Resource    Subject
		Application string
	}
}

// Report is the result of portcullis validate.
type Report struct {
	ExitCode int
	Findings []Finding `json:"results"`
}

func (f Finding) String() string {
	return fmt.Sprintf("%s:%d: %s: %s %s: %s [%s]",
		f.File, f.Line, f.Severity, f.Resource.Kind, f.Resource.Name, f.Message, f.Code)
}

const configurationFile = ".portcullis.yaml"

// configuration names the release of Flux that test/cluster runs, as a real repository does in gotk-components.yaml.
const configuration = "version: 1\nfluxVersion: \"2.9\"\n"

// Command runs portcullis on a copy of a scenario.
type Command struct {
	program, folder, origin string
	flags                   []string
}

// NewCommand writes a scenario into a folder, for either Validate or Build. Settings are further lines of
// .portcullis.yaml.
func NewCommand(program string, s Scenario, folder, settings string) (Command, error) {
	c := Command{program: program, folder: folder, origin: s.origin()}
	if len(s.Published) > 0 {
		c.flags = []string{"--charts", filepath.Join(folder, "published")}
	}

	err := errors.Join(s.Write(folder), os.Remove(filepath.Join(folder, "case.json")))
	if s.Old[configurationFile]+s.New[configurationFile] == "" {
		// The controller does not get this file, so it stays out of the repository.
		c.flags = append(c.flags, "--config", filepath.Join(folder, configurationFile))
		return c, errors.Join(err, writeFiles(folder, flux.Files{configurationFile: configuration + settings}))
	}

	for revision, files := range map[string]flux.Files{"old": s.Old, "new": s.New} {
		text := cmp.Or(files[configurationFile], s.New[configurationFile], configuration) + settings
		err = errors.Join(err, writeFiles(filepath.Join(folder, revision), flux.Files{configurationFile: text}))
	}
	return c, err
}

// git runs commands in the folder of a revision, without the settings of the user.
func (c Command) git(ctx context.Context, revision string, commands ...string) error {
	for _, command := range commands {
		author := []string{"-c", "user.name=test", "-c", "user.email=test@example.com"}
		cmd := exec.CommandContext(ctx, "git", append(author, strings.Fields(command)...)...)
		cmd.Dir = filepath.Join(c.folder, revision)
		cmd.Env = []string{"GIT_CONFIG_NOSYSTEM=1"}
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("git %s: %w: %s", command, err, out)
		}
	}
	return nil
}

// run makes a revision a checkout of the scenario's repository, prepares it with Git commands, and returns the standard
// output of portcullis there. Findings and unchecked parts are no error here.
func (c Command) run(ctx context.Context, revision string, prepare []string, args ...string) ([]byte, int, error) {
	commands := append([]string{"init --template= --initial-branch main", "remote add origin " + c.origin}, prepare...)
	if err := c.git(ctx, revision, commands...); err != nil {
		return nil, 0, err
	}

	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, c.program, append(args, c.flags...)...)
	cmd.Dir = filepath.Join(c.folder, revision)
	cmd.Stderr = &stderr
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + filepath.Join(c.folder, ".home"), "GOMAXPROCS=1"}
	out, err := cmd.Output()
	if err != nil && len(out) == 0 {
		return nil, 0, fmt.Errorf("portcullis %s: %w: %s", args[0], err, &stderr)
	}
	return out, cmd.ProcessState.ExitCode(), nil
}

// Validate returns the report on the change.
func (c Command) Validate(ctx context.Context) (Report, error) {
	commits := []string{
		"--work-tree ../old add --all",
		"commit --message old",
		"read-tree --empty",
		"add --all",
		"commit --allow-empty --message new",
	}
	out, exitCode, err := c.run(ctx, "new", commits, "validate", "-o", "json", "--base", "HEAD~1", ".")
	if err != nil {
		return Report{}, err
	}
	report := Report{ExitCode: exitCode}
	if err := json.Unmarshal(out, &report); err != nil {
		return report, fmt.Errorf("read the report: %w", err)
	}
	return report, nil
}

// isHook says whether an object is a hook of Argo CD or of Helm.
func isHook(o object) bool {
	return o.annotation("argocd.argoproj.io/hook") != "" || o.annotation("helm.sh/hook") != ""
}

// Build returns the objects of the revision "old" or "new". Hooks belong to no inventory, and are left out.
func (c Command) Build(ctx context.Context, revision string) ([]map[string]any, error) {
	out, _, err := c.run(ctx, revision, nil, "build", "-o", "json", "--show-secrets", ".")
	if err != nil {
		return nil, err
	}

	var built struct{ Objects []object }
	if err := json.Unmarshal(out, &built); err != nil {
		return nil, fmt.Errorf("read the built objects: %w", err)
	}

	var objects []map[string]any
	for _, entry := range built.Objects {
		if fields, ok := entry["object"].(map[string]any); ok && entry["hook"] == nil && !isHook(fields) {
			objects = append(objects, fields)
		}
	}
	return objects, nil
}
