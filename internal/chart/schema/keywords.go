package schema

import (
	"slices"
	"strings"
	"unicode"
)

// This file compares keys by their words, because charts spell one setting in many ways.

// splitWords returns the words of a key in lower case, so that time_zone and timeZone both give "time" and "zone".
func splitWords(key string) []string {
	var spaced strings.Builder
	var previous rune
	for _, char := range key {
		if unicode.IsUpper(char) && !unicode.IsUpper(previous) {
			spaced.WriteByte('-')
		}
		spaced.WriteRune(unicode.ToLower(char))
		previous = char
	}

	return strings.FieldsFunc(spaced.String(), func(char rune) bool { return strings.ContainsRune("-_.", char) })
}

func hasSeveralWords(key string) bool {
	return len(splitWords(key)) > 1
}

// stems returns the sorted words of some keys, in the singular, and with one word for all switches.
func stems(keys ...string) []string {
	words := splitWords(strings.Join(keys, "."))
	for i, word := range words {
		switch {
		case isSwitchWord(word):
			words[i] = "enabled"
		case word == "minimum", word == "maximum":
			words[i] = strings.TrimSuffix(word, "imum")
		case word != "https":
			words[i] = strings.TrimSuffix(word, "s")
		}
	}

	slices.Sort(words)
	return words
}

// wordSet is equal for paths with the same words in any order, such as usagePing.enabled and enableUsagePing.
func wordSet(keys ...string) string {
	return strings.Join(stems(keys...), " ")
}

// subjectOf is equal for keys that differ only in words that charts add or omit at will.
// For example, replicas, replicaCount and minReplicas have one subject, and so have host and hostname.
func subjectOf(keys ...string) string {
	var subject []string
	for _, word := range slices.Compact(stems(keys...)) {
		if !slices.Contains([]string{"count", "name", "second", "min", "max"}, word) {
			subject = append(subject, strings.TrimSuffix(word, "name"))
		}
	}

	if len(subject) == 0 {
		return wordSet(keys...)
	}
	return strings.Join(subject, " ")
}

// boundOf returns "min" or "max" for a key such as minReplicas, and otherwise "".
func boundOf(key string) string {
	for _, word := range stems(key) {
		if word == "min" || word == "max" {
			return word
		}
	}
	return ""
}

// keepsBound reports whether a minimum stays a minimum under another name, and a maximum a maximum.
func keepsBound(written, known string) bool {
	if written == known {
		return true
	}

	bound := boundOf(written)
	return bound == "" || bound == boundOf(known)
}

func isSwitchWord(word string) bool {
	return slices.Contains([]string{"enabled", "enable", "install"}, word)
}
