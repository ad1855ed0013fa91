/**
 * The URL parameters that Odradek does not implement, of pgJDBC 42.7, Connector/J 9.6 and sqlite-jdbc 3.50. Each reason
 * has its names. A name may end in `*`. A refused name is accepted with the values after its `=`, which say what Odradek
 * does anyway.
 */

export type ParameterTable = {
  /** These cannot affect data, security or failures. */
  readonly tuning: Readonly<Record<string, string>>;
  readonly refused: Readonly<Record<string, string>>;
};

const SPEED = 'It tunes the buffers, caches or wire format of the Java driver.';
const LOGGING = "It concerns the Java driver's logs and metrics.";
const UNUSED_API = 'It concerns parts of JDBC that the connectors do not use.';
const SEVERAL_HOSTS = 'It applies to a URL with several hosts, which is refused.';
const ALWAYS_UTF8 = 'Text always travels as UTF-8, and the server converts it.';
const JAVA_CLASS = 'it names a Java class';

export const POSTGRES_PARAMETERS: ParameterTable = {
  tuning: {
    [SPEED]: `adaptiveFetch* assumeMinServerVersion binaryTransfer* databaseMetadataCache* defaultRowFetchSize
      disableColumnSanitiser flushCacheOnDdl groupStartupParameters maxResultBuffer maxSendBufferSize preferQueryMode
      preparedStatementCache* prepareThreshold protocolVersion receiveBufferSize reWriteBatchedInserts* sendBufferSize
      sslNegotiation tcpNoDelay`,
    [LOGGING]: 'loggerFile loggerLevel logServerErrorDetail logUnclosedConnections',
    [UNUSED_API]: `autosave cancelSignalTimeout classLoaderStrategy cleanupSavepoints connectExecutor* convertBooleanToNumeric
      escapeSyntaxCallMode quoteReturningIdentifiers readOnlyMode unknownLength xmlFactoryFactory`,
    [SEVERAL_HOSTS]: 'hostRecheckSeconds loadBalanceHosts',
    [ALWAYS_UTF8]: 'allowEncodingChanges',
    'The server infers the type of every value, as with stringtype=unspecified.': 'stringtype',
    'TCP keep-alive is always on.': 'tcpKeepAlive',
    'The TLS handshake counts towards connectTimeout.': 'sslResponseTimeout',
    "A key's algorithm is detected.": 'pemKeyAlgorithm',
    'It applies to Kerberos, which is never offered.':
      'gsslib gssResponseTimeout gssUseDefaultCreds jaas* kerberosServerName sspiServiceClass useSpnego',
  },
  refused: {
    [JAVA_CLASS]:
      'authenticationPluginClassName socketFactory* sslfactoryarg sslhostnameverifier sslpasswordcallback',
    'the driver cannot restrict how it authenticates':
      'channelBinding=prefer|disable gssEncMode=allow|prefer|disable requireAuth scramMaxIterations',
    'put the host, the port and the database into the URL':
      'PGDBNAME PGHOST PGPORT service localSocketAddress replication',
    'the connector uses the one server of the URL': 'targetServerType=any|prefer*',
    'use table.whitelist': 'hideUnprivilegedObjects=false',
    'use socketTimeout, or statement_timeout in options': 'queryTimeout=0',
  },
};

export const MYSQL_PARAMETERS: ParameterTable = {
  tuning: {
    [SPEED]: `alwaysSendSetIsolation blobSendChunkSize cache* callableStmtCacheSize defaultFetchSize detectCustomCollations
      dontCheckOnDuplicateKeyUpdateInSQL elideSetAutoCommits emulateUnsupportedPstmts largeRowSizeThreshold
      locatorFetchBufferSize maintainTimeStats maxAllowedPacket metadataCacheSize netTimeoutForStreamingResults prepStmtCache*
      queryInfoCacheFactory rewriteBatchedStatements serverConfigCacheFactory tcpNoDelay tcpRcvBuf tcpSndBuf tcpTrafficClass
      trackSessionState useCompression useCursorFetch useInformationSchema useLocal* useReadAheadInput useServerPrepStmts
      useUnbufferedInput`,
    [LOGGING]: `autoGenerateTestcaseScript autoSlowLog clientInfoProvider connectionAttributes dumpQueriesOnException
      enablePacketDebug explainSlowQueries gatherPerfMetrics include* logger logSlowQueries logXaCommands maxByteArrayAsHex
      maxQuerySizeToLog openTelemetry packetDebugBufferSize profile* reportMetricsIntervalMillis resultSetSizeThreshold
      slowQueryThreshold* traceProtocol useNanosForElapsedTime useOnlyServerErrorMessages useUsageAdvisor`,
    [UNUSED_API]: `allowLoadLocalInfile* allowMultiQueries allowUrlInLocalInfile autoClosePStmtStreams clobberStreamingResults
      compensateOnDuplicateKeyUpdateCounts continueBatchOnError databaseTerm dontTrackOpenResources emptyStringsConvertToZero
      emulateLocators enableEscapeProcessing enableQueryTimeouts generateSimpleParameterMetadata getProceduresReturnsFunctions
      holdResultsOpenOverStatementClose ignoreNonTxTables noAccessToProcedureBodies overrideSupportsIntegrityEnhancementFacility
      pedantic pinGlobalTxToPhysicalConnection populateInsertRowWithDefaultValues processEscapeCodesForPrepStmts
      queryTimeoutKillsConnection readOnlyPropagatesToServer resourceId rollbackOnPooledClose scrollTolerantForwardOnly
      selfDestructOnPing* strictUpdates treatMysqlDatetimeAsTimestamp treatUtilDateAsTimestamp ultraDevHack useAffectedRows
      useColumnNamesInFindColumn useHostsInPrivileges useStreamLengthsInPrepStmts xdevapi.*`,
    [SEVERAL_HOSTS]: `allowReplicaDownConnections allowSourceDownConnections failOverReadOnly ha.* loadBalance*
      queriesBeforeRetrySource readFromSourceWhenNoReplicas replicationConnectionGroup retriesAllDown secondsBeforeRetrySource
      serverAffinityOrder`,
    [ALWAYS_UTF8]: 'characterEncoding characterSetResults useUnicode',
    'The connector reconnects by itself.':
      'autoReconnect* initialTimeout interactiveClient maxReconnects reconnectAtTxEnd',
    "The connector's own time zone setting decides how times are read, as with the Java connectors.":
      'connectionTimeZone noDatetimeStringSync preserveInstants serverTimezone useJDBCCompliantTimezoneShift ' +
      'useLegacyDatetimeCode useTimezone',
    "Another database's tables are read only if the connector names that database.":
      'nullCatalogMeansCurrent nullDatabaseMeansCurrent',
    'TCP keep-alive is always on.': 'tcpKeepAlive',
    "A key store's format is detected.":
      'clientCertificateKeyStoreType fallbackToSystemKeyStore trustCertificateKeyStoreType',
    'The server names the authentication plug-in.':
      'defaultAuthenticationPlugin disconnectOnExpiredPasswords',
  },
  refused: {
    [JAVA_CLASS]: `authenticationOpenidConnectCallbackHandler authenticationPlugins authenticationWebAuthnCallbackHandler
      connectionLifecycleInterceptors exceptionInterceptors keyManagerFactoryProvider keyStoreProvider propertiesTransform
      queryInterceptors socketFactory sslContextProvider trustManagerFactoryProvider useConfigs`,
    'only one password, in UTF-8, can authenticate': `disabledAuthenticationPlugins ldapServerHostname ociConfig* password1
      password2 password3 passwordCharacterEncoding=utf-8|utf8 serverRSAPublicKeyFile`,
    "TLS has Node's settings":
      'fallbackToSystemTrustStore=true fipsCompliantJsse=false tlsCiphersuites',
    'the connector connects directly to the host of the URL':
      'dnsSrv=false localSocketAddress socksProxy*',
    'it would change values or their types': `allowNanAndInf=false blobsAreStrings=false clobCharacterEncoding
      connectionCollation customCharsetMapping forceConnectionTimeZoneToSession=false functionsNeverReturnBlobs=false
      jdbcCompliantTruncation=true padCharsWithSpace=false sendFractionalSeconds*=true transformedBitIsBoolean=false
      useOldAliasMetadataBehavior=false yearIsDateType=true`,
    'use query.suffix': 'maxRows=-1',
    'create the database first': 'createDatabaseIfNotExist=false',
    'use trim.sensitive.log or query.masked': 'paranoid=false',
  },
};

export const SQLITE_PARAMETERS: ParameterTable = {
  tuning: {
    [SPEED]: `cache cache_size default_cache_size incremental_vacuum journal_size_limit limit_worker_threads mmap_size page_size
      shared_cache temp_store transaction_mode`,
    [UNUSED_API]:
      'count_changes empty_result_callback enable_load_extension jdbc.* legacy_alter_table legacy_file_format',
    'The connector retries while the database is locked.': 'busy_timeout',
  },
  refused: {
    'times are stored as epoch milliseconds':
      'date_class=integer date_precision=milliseconds date_string_format',
    'the driver has no encryption': 'hexkey_mode password',
    'the connector opens the file with the defaults of SQLite': `application_id case_sensitive_like=false
      defer_foreign_keys=false encoding=utf-8|utf8 full_column_names=false fullsync=false immutable limit_* locking_mode=normal
      max_page_count mode nolock open_mode read_uncommitted=false recursive_triggers=false reverse_unordered_selects=false
      secure_delete=false short_column_names=true temp_store_directory user_version vfs`,
  },
};

export type ParameterStatus = {
  readonly status: 'tuning' | 'refused';
  readonly reason: string;
};

/** Returns null for a parameter that the table does not list. Names and values ignore case. */
export function parameterStatus(
  table: ParameterTable,
  name: string,
  value: string,
): ParameterStatus | null {
  for (const status of ['tuning', 'refused'] as const) {
    for (const [reason, entries] of Object.entries(table[status])) {
      for (const entry of entries.split(/\s+/)) {
        const [pattern, accepted] = entry.split('=');
        if (!matches(pattern!, name)) continue;
        if (!accepted?.split('|').some((it) => matches(it, value))) return { status, reason };
        return { status: 'tuning', reason: 'Odradek always behaves as this value says.' };
      }
    }
  }
  return null;
}

function matches(pattern: string, text: string): boolean {
  const [wanted, given] = [pattern.toLowerCase(), text.toLowerCase()];
  return wanted.endsWith('*') ? given.startsWith(wanted.slice(0, -1)) : given === wanted;
}

/** Returns the names of a group of entries. */
export function namesOf(entries: string): string[] {
  return entries.split(/\s+/).map((entry) => entry.split('=')[0]!);
}
