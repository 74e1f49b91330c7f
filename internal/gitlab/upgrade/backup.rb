# Runs backup-utility and finds out whether it left an archive to restore from: it also exits with 0 when it skips a bucket that it
# cannot read, and when it uploads nothing.
#
# Arguments: REPORT_FILE COUNT ARGUMENT...
# The first COUNT arguments are those of the user's CronJob, the others those of spec.upgrade.backup.
# The report has the line "archive URL", and lines CODE SUBJECT 0. Details go to the log.
require 'date'
require 'open3'
require 'yaml'

class Backup
  EXIT_FAILED = 10
  CONFIG = ENV.fetch('CONFIG_DIRECTORY', '/srv/gitlab/config')
  # A line that tells of something left out, in other words than the known ones. Gitaly's own log is JSON, and skips empty repositories.
  LEFT_OUT = /\A(?!\s*\{).*(?:skipping|bucket not found|unable to)/i

  def initialize(scheduled, own)
    @args = inherited(scheduled) + own
    @lines = []
    @failed = false
    @unknown_output = false
  end

  def run(report)
    if store_removed?
      failed('removed-store')
      return finish(report)
    end
    note('pooled') if pooled?
    archive, unreadable, status = back_up
    return status.exitstatus || 1 unless status.success?

    skipped.each { |name| note('missing', name) }
    unreadable.each { |name| in_use?(name) ? failed('unreadable', name) : note('missing', name) }
    other_databases.each { |name| note('missing', name) }
    note('missing', 'duo_session_capsules') if enabled?('duo_session_capsules') # backup-utility has no step for them.
    note('unknown-output') if @unknown_output
    archive ? verify(archive) : failed('archive-unnamed')
    finish(report)
  end

  private

  def finish(report)
    note('complete') unless @failed
    File.write(report, @lines.uniq.join("\n"))
    @failed ? EXIT_FAILED : 0
  end

  def note(code, subject = 'main')
    puts "RESULT #{code} #{subject}"
    @lines << "#{code} #{subject} 0"
  end

  def failed(code, subject = 'main')
    @failed = true
    note(code, subject)
  end

  # This backup needs the database and a name of its own, and it leaves the deletion of old archives to the schedule.
  def inherited(words)
    kept = []
    while (word = words.shift)
      case word
      when '--cleanup' then next
      when '-t', '--timestamp', '--maximum-backups' then words.shift
      when '--skip' then (words.shift.to_s.split(/[ ,]+/) - ['db']).each { |name| kept.push(word, name) }
      else kept << word
      end
    end
    kept
  end

  def values(option)
    @args.each_cons(2).select { |name, _| name == option }.map(&:last)
  end

  def option(name, as = name)
    values(name).empty? ? [] : [as, values(name).last]
  end

  # Such an option may choose another tool or store, or leave something out.
  def unknown_options
    with_value = ENV.fetch('PORTCULLIS_BACKUP_OPTIONS', '').split
    words = @args.dup
    unknown = []
    while (word = words.shift)
      if with_value.include?(word)
        words.shift
      elsif word.start_with?('-') && word != '--rsyncable'
        unknown << word.split('=').first
      end
    end
    unknown
  end

  def skipped
    values('--skip').flat_map { |names| names.split(/[ ,]+/) }
  end

  def tool
    values('--s3tool').last || ENV.fetch('S3_TOOL', 's3cmd')
  end

  # A name that ends in .svc also stands for itself with any cluster domain.
  def store_removed?
    host = endpoint.to_s.sub(%r{\A\w+://}, '')[%r{\A[^:/]*}].downcase.chomp('.')
    ENV.fetch('PORTCULLIS_REMOVED_STORE', '').split.any? { |name| host == name || (name.end_with?('.svc') && host.start_with?("#{name}.")) }
  end

  def endpoint
    return nil unless (values('--backend').last || ENV.fetch('BACKUP_BACKEND', 's3')) == 's3'
    return values('--aws-s3-endpoint-url').last || ENV['AWS_ENDPOINT_URL_S3'] || ENV['AWS_ENDPOINT_URL'] if tool == 'awscli'

    config = values('--s3config').last || ENV['S3CMD_CONFIG'] || File.join(Dir.home, '.s3cfg')
    File.binread(config).scan(/^\s*host_base\s*=\s*"?([^"\s]+)/).flatten.last
  rescue SystemCallError, ArgumentError
    nil
  end

  def back_up
    archive = nil
    unreadable = []
    Open3.popen2e('backup-utility', *@args) do |input, output, process|
      input.close
      output.each_line do |line|
        print line
        archive = line.scrub[/Backup can be found at (\S+\.tar)/, 1] || archive
        names = line.scrub.scan(/Skipping backup of ([a-z_]+) \.\.\./).flatten
        unreadable |= names
        @unknown_output ||= names.empty? && line.scrub.match?(LEFT_OUT)
      end
      [archive, unreadable, process.value]
    end
  end

  def settings(file)
    YAML.safe_load(File.read(File.join(CONFIG, file)), aliases: true, permitted_classes: [Symbol, Date, Time]).fetch('production')
  end

  # A bucket is in use unless its feature is known to be off.
  def in_use?(name)
    feature = settings('gitlab.yml')[name]
    name == 'uploads' || !feature.is_a?(Hash) || feature['enabled'] != false
  rescue StandardError
    true
  end

  # Unlike in_use?, this is false for a feature that the settings do not have, as in an older GitLab.
  def enabled?(name)
    settings('gitlab.yml').dig(name, 'enabled') == true
  rescue StandardError
    false
  end

  # The chart mounts the address of such a database, and credentials only where the user gave some for backups.
  def other_databases
    left_out = %w[registry openbao].select do |name|
      address, *credentials = %w[connection.env backup-user.env backup-pass].map { |file| File.size?("/etc/gitlab/#{name}-db/#{file}") }
      address && !credentials.all?
    end
    left_out << 'clickhouse' if File.exist?(File.join(CONFIG, 'click_house.yml'))
    left_out.map { |name| "#{name}_database" }
  end

  # PgBouncer refuses a start-up option that PostgreSQL accepts, before it asks for a password.
  def pooled?
    main = settings('database.yml').fetch('main')
    host, port = %w[HOST PORT].map { |key| ENV["GITLAB_BACKUP_MAIN_PG#{key}"] || ENV["GITLAB_BACKUP_PG#{key}"] || main[key.downcase].to_s }
    env = { 'PGHOST' => host, 'PGPORT' => port, 'PGUSER' => main['username'].to_s, 'PGDATABASE' => main['database'].to_s,
            'PGOPTIONS' => '-c geqo=on', 'PGCONNECT_TIMEOUT' => '10' }
    wait_for_proxy(env)
    Open3.capture2e(env, 'psql', '--no-psqlrc', '--no-password', '--command', '').first.b.include?('unsupported startup parameter')
  rescue StandardError
    false
  end

  # A proxy in the pod may listen later than this script starts. pg_isready exits with 2 while nothing answers.
  def wait_for_proxy(env)
    deadline = Time.now + ENV.fetch('WAIT_FOR_TIMEOUT', '30').to_f
    sleep 1 while Open3.capture2e(env, 'pg_isready').last.exitstatus == 2 && Time.now < deadline
  end

  # Credentials may allow an upload and no listing. Then the exit code of the upload is all that is known.
  def verify(archive)
    name = File.basename(archive)
    if unknown_options.empty?
      listed = list(archive)
      return failed('no-archive') if listed && !listed.b.split.any? { |word| File.basename(word) == name.b }

      note('archive-unchecked') unless listed
    else
      puts "Unknown options: #{unknown_options.join(' ')}"
      note('unknown-options')
    end
    # The address of another store may hold a token.
    @lines << "archive #{archive.start_with?('s3://', 'gs://') ? archive : archive.split('/').last(2).join('/')}"
  end

  def list(archive)
    command = list_command(archive)
    return nil unless command
    return '' if command.empty?

    out, err, status = Open3.capture3(*command, archive)
    # The AWS CLI exits with 1 and says nothing when there is no such object.
    out if status.success? || err.empty? || err.b.include?('matched no objects')
  rescue SystemCallError
    nil
  end

  def list_command(archive)
    return %w[gsutil ls] if archive.start_with?('gs://')
    return nil unless archive.start_with?('s3://')

    case tool
    when 's3cmd' then ['s3cmd', *option('--s3config', '--config'), 'ls']
    when 'awscli' then ['aws', 's3', 'ls', *option('--aws-s3-endpoint-url', '--endpoint-url'), *option('--aws-region', '--region')]
    else [] # backup-utility uploads nothing with a tool that it does not know.
    end
  end
end

STDOUT.sync = true
report, count, *words = ARGV
exit Backup.new(words.shift(Integer(count)), words).run(report)
