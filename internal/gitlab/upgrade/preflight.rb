# Checks, without writing anything, that GitLab can be upgraded. It runs in GitLab's toolbox image, after the entry point has
# rendered the configuration, and needs only Ruby's standard library and psql.
#
# Arguments: REPORT_FILE MINIMUM_POSTGRESQL check-batched|skip-batched [MINIMUM_REDIS]
# PREFLIGHT_DATABASES has the settings of other databases as JSON, and PREFLIGHT_PASSWORD_<NAME> their passwords.
# PORTCULLIS_REMOVED_STORE has the hostnames that the upgrade removes, PREFLIGHT_STORES is the folder of Rails' connections to object stores,
# and PREFLIGHT_REGISTRY_STORAGE has the storage settings of the registry.
# Each line of the report is CODE SUBJECT NUMBER, so that it can hold no secret. Details go to the log.
require 'json'
require 'net/http'
require 'open3'
require 'socket'
require 'timeout'
require 'uri'
require 'yaml'

class Preflight
  EXIT_FAILED = 10
  SECONDS = 20
  LIBPQ = {
    'host' => 'PGHOST', 'port' => 'PGPORT', 'database' => 'PGDATABASE', 'username' => 'PGUSER', 'password' => 'PGPASSWORD',
    'sslmode' => 'PGSSLMODE', 'sslrootcert' => 'PGSSLROOTCERT', 'sslcert' => 'PGSSLCERT', 'sslkey' => 'PGSSLKEY'
  }.freeze
  # GitLab's states: 3 is finished, 4 failed and 6 finalized.
  BATCHED = 'SELECT count(*) FILTER (WHERE status NOT IN (3, 4, 6)), count(*) FILTER (WHERE status = 4) FROM batched_background_migrations'.freeze

  def initialize(directory, minimum, batched, minimum_redis)
    # A proxy in the pod may listen later than this script starts. The variables are those of the image's wait-for-deps.
    @deadline = now + ENV.fetch('WAIT_FOR_TIMEOUT', '30').to_f * ENV.fetch('SLEEP_DURATION', '1').to_f
    @minimum_redis = minimum_redis
    @directory = directory
    @minimum = minimum
    @batched = batched
    @failures = []
    @warnings = []
  end

  def run(report)
    attempt('postgresql', 'main') { check_databases }
    ['resque.yml', *Dir.glob('redis.*.yml', base: @directory).sort].each do |file|
      name = file == 'resque.yml' ? 'main' : file.split('.')[1]
      attempt('redis', name) { check_redis(name, settings(file)) }
    end
    unchecked('redis', 'override', 'redis.yml is not read') if File.exist?(File.join(@directory, 'redis.yml'))
    attempt('clickhouse', 'main') { check_clickhouses }
    JSON.parse(ENV.fetch('PREFLIGHT_DATABASES', '{}')).each { |name, config| attempt('postgresql', name) { check_other(name, config) } }
    attempt('store', 'main') { check_stores }
    File.write(report, (@failures + @warnings).join("\n"))
    @failures.empty? ? 0 : EXIT_FAILED
  end

  private

  def now
    Process.clock_gettime(Process::CLOCK_MONOTONIC)
  end

  # Repeats the block until the server has answered, or the time for late connections is over.
  def patiently
    loop do
      answered, result = yield
      return result if answered || now >= @deadline

      sleep 1
    end
  end

  # An error of the check itself blocks nothing. Its text may quote the configuration, so only its class is logged.
  def attempt(check, name)
    yield
  rescue StandardError, ScriptError => e
    unchecked(check, name, e.class)
  end

  def unchecked(check, name, why)
    puts "WARNING #{check} #{name} is not checked: #{why}"
    @warnings << "#{check}-unchecked #{name} 0"
  end

  def failed(code, name, detail, number = 0)
    puts "FAILED #{code} #{name}: #{detail}"
    @failures << "#{code} #{name} #{number}"
  end

  def settings(file)
    YAML.safe_load(File.read(File.join(@directory, file)), aliases: true).fetch('production')
  end

  # Only a pod sees which server the Secret of an object store names.
  def check_stores
    return if removed_hosts.empty?

    Dir.glob(File.join(ENV.fetch('PREFLIGHT_STORES', '/etc/gitlab/objectstorage'), '*')).sort.each do |file|
      name = File.basename(file) == 'object_store' ? 'main' : File.basename(file)
      attempt('store', name) do
        connection = YAML.safe_load(File.read(file), aliases: true)
        check_endpoint(name, connection['endpoint'] || connection['host'])
      end
    end
    attempt('store', 'registry') do
      drivers = YAML.safe_load(ENV.fetch('PREFLIGHT_REGISTRY_STORAGE', '{}'), aliases: true)
      drivers.values_at('s3', 's3_v2').compact.each { |driver| check_endpoint('registry', driver['regionendpoint']) }
    end
  end

  def removed_hosts
    ENV.fetch('PORTCULLIS_REMOVED_STORE', '').split
  end

  # A removed name that ends in .svc also stands for itself with any cluster domain.
  def check_endpoint(name, endpoint)
    host = endpoint.to_s.sub(%r{\A\w+://}, '')[%r{\A[^:/]*}].downcase.chomp('.')
    gone = removed_hosts.find { |other| host == other || (other.end_with?('.svc') && host.start_with?("#{other}.")) }
    failed('store-removed', name, "the upgrade removes #{gone}") if gone
  end

  def check_databases
    settings('database.yml').each do |name, config|
      # Such an entry is another connection to the main database.
      next if name != 'main' && config['database_tasks'] == false

      attempt('postgresql', name) { check_postgresql(name, config) }
    end
  end

  def check_postgresql(name, config)
    return unchecked('postgresql', name, 'it has no host') if config['host'].to_s.empty? || config['url']

    ok, answer = server_version(config)
    return failed(connection_failure(answer), name, answer) unless ok

    check_version(name, answer, @minimum)
    attempt('batched', name) { check_batched(name, config) } if @batched && %w[main ci sec].include?(name)
  end

  # The database of another component may be closed to this pod by a network policy, pg_hba.conf or a client certificate.
  def check_other(name, config)
    password = ENV["PREFLIGHT_PASSWORD_#{name.upcase}"]
    return unchecked('postgresql', name, 'this pod does not have its address or password') if config['host'].to_s.empty? || password.nil?

    ok, answer = server_version(config.merge('password' => password.strip))
    return check_version(name, answer, config['versioned'] ? @minimum : 0) if ok

    code = connection_failure(answer)
    certain = code == 'postgresql-database' || answer.match?(/(password|SASL) authentication failed/)
    certain ? failed(code, name, answer) : unchecked('postgresql', name, answer)
  end

  def server_version(config)
    patiently do
      ok, answer = query(config, 'SHOW server_version_num')
      [ok || connection_failure(answer) != 'postgresql-unreachable', [ok, answer]]
    end
  end

  def check_version(name, answer, minimum)
    major = Integer(answer) / 10_000
    puts "PostgreSQL #{name} answers with version #{major}"
    failed('postgresql-version', name, "version #{minimum} is required", major) if major < minimum
  end

  def connection_failure(answer)
    case answer
    when /authentication failed|no password supplied|pg_hba\.conf|role ".*" (does not exist|is not permitted)|permission denied/ then 'postgresql-login'
    when /database ".*" does not exist|no such database/ then 'postgresql-database'
    else 'postgresql-unreachable'
    end
  end

  def check_batched(name, config)
    ok, answer = query(config, "BEGIN READ ONLY; SET LOCAL statement_timeout = '#{SECONDS}s'", BATCHED)
    return unchecked('batched', name, answer) unless ok

    pending, broken = answer.split('|').map { |count| Integer(count) }
    puts "batched background migrations of #{name}: #{pending} pending, #{broken} failed"
    failed('batched-pending', name, 'they have to finish first', pending) if pending.positive?
    failed('batched-failed', name, 'they have to be run again', broken) if broken.positive?
  end

  # The session sets no start-up option, because PgBouncer refuses those.
  def query(config, *statements)
    env = LIBPQ.to_h { |key, variable| [variable, config[key]&.to_s] }.compact.merge('PGCONNECT_TIMEOUT' => SECONDS.to_s, 'LC_ALL' => 'C')
    commands = statements.flat_map { |sql| ['--command', sql] }
    out, err, status = Open3.capture3(env, 'psql', '--no-psqlrc', '--no-password', '--quiet', '--tuples-only', '--no-align', *commands)
    # 2 is a failed connection and 1 a failed statement. Anything else says that psql itself does not work.
    raise IOError unless [0, 1, 2].include?(status.exitstatus)

    [status.success?, (status.success? ? out : err).scrub.strip]
  end

  def check_redis(name, config)
    return unchecked('redis', name, 'it uses Sentinel, a cluster or its own certificates') if %w[sentinels cluster ssl_params].any? { |key| config[key] }
    return unchecked('redis', name, 'it takes tokens from a credentials provider') if config['credentials_provider']

    url = URI.parse(config.fetch('url'))
    return unchecked('redis', name, 'it is not reached by TCP') unless %w[redis rediss tcp].include?(url.scheme) && url.hostname

    answer = patiently do
      got = ask_redis(url) { |socket| command(socket, 'PING') }
      [!got.empty? && !got.start_with?('-LOADING'), got]
    end
    return check_redis_version(name, url) if answer == '+PONG'

    # A server may repeat the arguments of a command that it does not know, so only the first word is logged.
    code = answer[/\A-[A-Z]+/].to_s
    login = %w[-NOAUTH -WRONGPASS].include?(code) || answer.match?(/\A-ERR (AUTH|invalid password|Client sent AUTH)/)
    return unchecked('redis', name, 'the user may not send PING') if code == '-NOPERM'

    failed(login ? 'redis-login' : 'redis-unreachable', name, "it answered #{code.empty? ? 'in another protocol or not at all' : code}")
  end

  def check_redis_version(name, url)
    puts "Redis #{name} answers"
    return if @minimum_redis.zero?

    info = ask_redis(url) { |socket| socket.read(command(socket, 'INFO', 'server')[/\A\x24(\d{1,5})\z/, 1].to_i).to_s }
    major = info[/^redis_version:(\d+)/, 1]
    return unchecked('redis-version', name, 'it does not answer INFO') unless major

    failed('redis-version', name, "version #{@minimum_redis} is required", major) if major.to_i < @minimum_redis
  end

  def ask_redis(url)
    socket = nil
    Timeout.timeout(SECONDS) do
      socket = Socket.tcp(url.hostname, url.port || 6379, connect_timeout: SECONDS)
      socket = secure(socket, url.hostname) if url.scheme == 'rediss'
      credentials = [url.user, url.password].map { |part| part.to_s.b.gsub(/%\h\h/) { |hex| hex[1, 2].hex.chr } }.reject(&:empty?)
      answer = credentials.empty? ? '+OK' : command(socket, 'AUTH', *credentials)
      answer == '+OK' ? yield(socket) : answer
    end
  rescue SystemCallError, SocketError, Timeout::Error, IOError => e
    puts "cannot reach #{url.hostname}:#{url.port}: #{e.class}"
    ''
  ensure
    socket&.close
  end

  def secure(socket, host)
    require 'openssl'
    tls = OpenSSL::SSL::SSLSocket.new(socket, OpenSSL::SSL::SSLContext.new.tap(&:set_params))
    tls.hostname = host
    tls.sync_close = true
    tls.tap(&:connect)
  end

  def command(socket, *words)
    socket.write("*#{words.size}\r\n", *words.flat_map { |word| ["\x24#{word.bytesize}\r\n", word, "\r\n"] })
    socket.gets("\n", 512).to_s.scrub.strip
  end

  def check_clickhouses
    return unless File.exist?(File.join(@directory, 'click_house.yml'))

    settings('click_house.yml').each { |name, config| attempt('clickhouse', name) { check_clickhouse(name, config) } }
  end

  def check_clickhouse(name, config)
    response = patiently do
      got = ask_clickhouse(config)
      [got && !%w[502 503 504].include?(got.code), got]
    end
    return puts("ClickHouse #{name} answers") if response&.code == '200'

    # ClickHouse's error codes: 81 is an unknown database, the others are refused logins.
    error = response && response.body.to_s.b[/Code: (\d+)/, 1]
    kind = %w[192 193 194 516].include?(error) || %w[401 403].include?(response&.code) ? 'login' : 'unreachable'
    failed("clickhouse-#{error == '81' ? 'database' : kind}", name, "it answered #{response ? response.code : 'not at all'}")
  end

  def ask_clickhouse(config)
    require 'openssl'
    url = URI.parse(config.fetch('url'))
    url.query = URI.encode_www_form(database: config['database'], query: 'SELECT 1')
    request = Net::HTTP::Get.new(url)
    request.basic_auth(config['username'].to_s, config['password'].to_s)
    Net::HTTP.start(url.hostname, url.port, use_ssl: url.scheme == 'https', open_timeout: SECONDS, read_timeout: SECONDS) { |http| http.request(request) }
  rescue SystemCallError, SocketError, Timeout::Error, IOError, Net::HTTPBadResponse, OpenSSL::SSL::SSLError => e
    puts "cannot reach #{url.hostname}:#{url.port}: #{e.class}"
    nil
  end
end

STDOUT.sync = true
exit Preflight.new(ENV.fetch('CONFIG_DIRECTORY', '/srv/gitlab/config'), Integer(ARGV[1]), ARGV[2] == 'check-batched', ARGV[3].to_i).run(ARGV[0])
