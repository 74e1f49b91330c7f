# Evaluates the ERB files of containers, as their entry point does. File, YAML and ENV show those of the container.
require "erb"
require "json"
require "yaml"
require "base64"

module Container
  FILES = {}
  ENV = {}

  module File
    def self.read(path) = FILES.fetch(::File.expand_path(path)) { raise Errno::ENOENT, path }
    def self.exist?(path) = FILES.key?(::File.expand_path(path))
    def self.method_missing(name, *args) = %i[join basename dirname].include?(name) ? ::File.send(name, *args) : super
  end

  module YAML
    def self.load_file(path, **) = ::YAML.unsafe_load(File.read(path))
    def self.safe_load_file(path, **) = load_file(path)
    def self.method_missing(name, *args, **options) = ::YAML.send(name, *args, **options)
  end

  def self.evaluate(name) = ERB.new(FILES[name], trim_mode: "-").result(binding)
end

answers = JSON.parse($stdin.read).map do |container|
  Container::FILES.replace(container["Files"])
  Container::ENV.replace(container["Env"])
  answer = { Results: {}, Errors: {} }
  container["Templates"].each do |name|
    text = Container.evaluate(name)
    # Rails reads YAML with this parser, which takes repeated keys.
    answer[:Results][name] = name.end_with?(".yml.erb") ? JSON.generate(YAML.unsafe_load(text)) : text
  rescue StandardError, SyntaxError => e
    answer[:Errors][name] = e.message.lines.first.strip
  end
  answer
end
puts JSON.generate(answers)
