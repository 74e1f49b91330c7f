package main

import (
	"bytes"
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// noticesPreamble names what a program or an image holds beside Go modules.
const noticesPreamble = `This file has the licences and notices of the software that Portcullis is built from.
The source of each Go module, in the version named below, is at https://pkg.go.dev/MODULE@VERSION.

Portcullis also holds schemas from the CRDs of Flux, Argo CD, Gateway API, cert-manager, External Secrets and the Prometheus
operator, and from the API of Kubernetes. These are under the Apache License 2.0, whose text is below.

An image also holds Mozilla's list of certificate authorities, which is under the Mozilla Public License 2.0
(https://mozilla.org/MPL/2.0/), and unchanged chart archives in /charts, which are under the licences that their publishers give them.
`

// noticeFile matches the files in which a module has its licence and what that asks to be passed on.
var noticeFile = regexp.MustCompile(
	`(?i)^(un)?(licen[cs]e|copying|copyright|notice|patents)([._-](md|txt|rst|mit|apache.*|bsd.*|libyaml|docs|code))?$`,
)

// errNoLicence says that it is not known whether a module may be distributed.
var errNoLicence = errors.New("it has no licence file")

// legal returns the files that go with a program: the notices of its dependencies, and the project's licence once it
// has one.
func (r release) legal(ctx context.Context, program, folder string) ([]entry, error) {
	text, err := notices(ctx, program)
	if err != nil {
		return nil, fmt.Errorf("collect the notices of %s: %w", program, err)
	}
	files := []entry{{folder + "THIRD_PARTY_NOTICES", 0o644, text}}
	own, err := os.ReadFile(r.licence)
	if errors.Is(err, fs.ErrNotExist) {
		return files, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the licence: %w", err)
	}
	return append(files, entry{folder + "LICENSE", 0o644, own}), nil
}

// makeNoticesOf writes the files that go with a program that is built already. The Dockerfiles copy them into their
// images.
func (r release) makeNoticesOf(ctx context.Context, program string) error {
	files, err := r.legal(ctx, program, "")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(r.to, 0o755); err != nil {
		return fmt.Errorf("make the folder of the notices: %w", err)
	}
	for _, file := range files {
		if err := r.write(file.name, file.content); err != nil {
			return err
		}
	}
	return nil
}

// notices returns the licences of Go and of each module that the Go tool recorded in a program.
func notices(ctx context.Context, program string) ([]byte, error) {
	info, err := buildinfo.ReadFile(program)
	if err != nil {
		return nil, err
	}
	goroot, err := goOutput(ctx, "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	// Some distributions install Go without its licence.
	licence, err := os.ReadFile(filepath.Join(goroot, "LICENSE"))
	if errors.Is(err, fs.ErrNotExist) {
		licence, err = []byte("Copyright The Go Authors. Its licence is that of the modules golang.org/x below.\n"), nil
	}
	if err != nil {
		return nil, err
	}
	out := bytes.NewBufferString(noticesPreamble)
	writeNotice(out, "Go "+strings.TrimPrefix(info.GoVersion, "go")+": LICENSE", licence)

	list := []string{"list", "-m", "-f", "{{.Path}} {{.Version}}\t{{.Dir}}"}
	for _, module := range info.Deps {
		list = append(list, module.Path)
	}
	modules, err := goOutput(ctx, list...)
	if err != nil {
		return nil, err
	}
	for line := range strings.SplitSeq(modules, "\n") {
		module, folder, _ := strings.Cut(line, "\t")
		if err := writeNotices(out, module, os.DirFS(folder)); err != nil {
			return nil, fmt.Errorf("module %s: %w", module, err)
		}
	}
	return out.Bytes(), nil
}

// writeNotices writes the notices of a module, with those of the code that it has taken from others.
func writeNotices(out *bytes.Buffer, module string, files fs.FS) error {
	before := out.Len()
	err := fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && d.Name() == "testdata":
			return fs.SkipDir
		case d.IsDir() || !noticeFile.MatchString(d.Name()):
			return nil
		}
		text, err := fs.ReadFile(files, name)
		writeNotice(out, module+": "+name, text)
		return err
	})
	if err == nil && out.Len() == before {
		return errNoLicence
	}
	return err
}

func writeNotice(out *bytes.Buffer, title string, text []byte) {
	fmt.Fprintf(out, "\n======== %s\n\n%s\n", title, bytes.TrimSpace(text))
}

func goOutput(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w", args[0], err)
	}
	return strings.TrimSpace(string(out)), nil
}
