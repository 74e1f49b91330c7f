package changechecks

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
)

// findMissingEntry guesses whether the author forgot to list a new file or folder in the nearest kustomization file
// above it. It returns that file and the missing entry, or two empty strings.
//
// A file next to the kustomization file is always expected in it. Any other path is only expected if a similar path
// is listed: b/ks.yaml is missing from "resources: [a/ks.yaml]", but scripts/b.yaml is not.
//
// appliedDir is the folder that the new manifest itself applies, or "". Its kustomization file is skipped.
func findMissingEntry(files fs.FS, name, appliedDir string) (file, entry string) {
	file = nearestKustomization(files, name, appliedDir)
	if file == "" {
		return "", ""
	}

	text, err := fs.ReadFile(files, file)
	if err != nil {
		return "", "" // An unreadable file cannot show that an entry is missing.
	}

	dir := path.Dir(file)
	entry = strings.TrimPrefix(name, dir+"/")
	mentioned := mentionedPaths(string(text))
	if notForClusters.MatchString(entry) || isMentioned(entry, mentioned) {
		return "", ""
	}

	isAdjacentFile := path.Dir(entry) == "." && hasExtension(entry)
	listsSimilarEntry := slices.ContainsFunc(mentioned, func(other string) bool {
		return isSimilarEntry(other, entry) && pathExists(files, path.Join(dir, other))
	})
	if !isAdjacentFile && !listsSimilarEntry {
		return "", ""
	}

	return file, entry
}

// nearestKustomization returns the first kustomization file in the folders above a path, or "".
func nearestKustomization(files fs.FS, name, skippedDir string) string {
	for dir := name; dir != "."; {
		dir = path.Dir(dir)
		if dir == skippedDir {
			continue
		}

		if file := kustomizationIn(files, dir); file != "" {
			return file
		}
	}

	return ""
}

// kustomizationIn returns the path of the kustomization file of a folder, or "" if the folder has none.
func kustomizationIn(files fs.FS, dir string) string {
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		if file := path.Join(dir, name); pathExists(files, file) {
			return file
		}
	}

	return ""
}

// mentionedPaths returns every word of a kustomization file as a clean path. The text is not parsed as YAML,
// because comments count too: an entry that is commented out is left out on purpose.
func mentionedPaths(text string) []string {
	const separators = " \t\r\n[]{},#='\""

	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(separators, r) })
	for i, word := range words {
		words[i] = path.Clean(word)
	}

	return words
}

// isMentioned reports whether a mentioned path is the entry, a folder above it, or a path inside it.
func isMentioned(entry string, mentioned []string) bool {
	return slices.ContainsFunc(mentioned, func(other string) bool {
		return other == entry || strings.HasPrefix(entry, other+"/") || strings.HasPrefix(other, entry+"/")
	})
}

// isSimilarEntry reports whether two files, or two folders, are in the same folder or have the same name in
// neighbouring folders, as web/ks.yaml and shop/ks.yaml do.
func isSimilarEntry(listed, entry string) bool {
	isBelowKustomization := listed != "." && !strings.HasPrefix(listed, "..")
	if !isBelowKustomization || hasExtension(listed) != hasExtension(entry) {
		return false
	}

	listedDir := path.Dir(listed)
	entryDir := path.Dir(entry)
	if listedDir == entryDir {
		return true
	}

	return path.Base(listed) == path.Base(entry) && path.Dir(listedDir) == path.Dir(entryDir)
}

func hasExtension(name string) bool {
	return path.Ext(name) != ""
}

func pathExists(files fs.FS, name string) bool {
	_, err := fs.Stat(files, name)
	return err == nil
}
