package io.levee.installed;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text of a configuration of ActiveMQ, and the changes that an operator makes to it. */
record Configuration(String text) {

  // A comment that begins with an element is a setting that is off; all others are words.
  private static final Pattern SWITCHED_OFF = Pattern.compile("(?s)<!--\\s*(<.*?>)\\s*-->");
  private static final Pattern CONNECTOR_OFF =
      Pattern.compile("<!-- (<transportConnector .*?>) -->");
  private static final Pattern ADAPTER =
      Pattern.compile("(?s)<persistenceAdapter>.*</persistenceAdapter>");
  private static final Pattern ADDRESS = Pattern.compile("\\$\\{LEVEE_CLIENT_HOST:[^}]+}:\\d+");

  /** The one with Levee. */
  static Configuration released() throws IOException {
    return new Configuration(Archive.released().text("conf/activemq-levee.xml"));
  }

  /** The one for a node of a cluster, from the zip with replication. */
  static Configuration replicated(Archive zip) {
    return new Configuration(zip.text("conf/activemq-replicated.xml"));
  }

  /** As node {@code id}, with an election timeout that suits a busy machine. */
  Configuration asNode(String id, String peers, int clientPort) {
    return new Configuration(
        ADDRESS
            .matcher(text)
            .replaceAll("127.0.0.1:" + clientPort)
            .replace("LEVEE_NODE_ID:a", "LEVEE_NODE_ID:" + id)
            .replaceFirst("(LEVEE_PEERS:)[^}]+", "$1" + peers)
            .replaceFirst(
                "<!-- (<property name=\"electionTimeoutMillis\").*-->", "$1 value=\"3000\"/>"));
  }

  /**
   * The one that moves queues over from {@code directory} of KahaDB to the broker at {@code
   * address}.
   */
  static Configuration fromKahaDb(Path directory, URI address) throws IOException {
    return new Configuration(
        Archive.released()
            .text("conf/activemq-from-kahadb.xml")
            .replace("${activemq.base}/data/kahadb", directory.toString())
            .replace("127.0.0.1:61616", address.getAuthority()));
  }

  /** As it was before the switch: with KahaDB in {@code directory}. */
  Configuration withKahaDb(Path directory) {
    String adapter =
        "<persistenceAdapter><kahaDB directory=\"" + directory + "\"/></persistenceAdapter>";
    return new Configuration(ADAPTER.matcher(text).replaceFirst(Matcher.quoteReplacement(adapter)));
  }

  /** Every connector that it names is taken out of its comment. */
  Configuration withConnectorsOn() {
    return new Configuration(CONNECTOR_OFF.matcher(text).replaceAll("$1"));
  }

  /** Every connector and setting that it explains is taken out of its comment. */
  Configuration withEverythingOn() {
    return new Configuration(SWITCHED_OFF.matcher(text).replaceAll("$1"));
  }

  /** Starts although the journals in {@code directory} are not copied. */
  Configuration ignoring(Path directory) {
    return new Configuration(
        text.replaceFirst(
            "<!-- (<property name=\"copyFromIgnores\").*-->",
            "$1 value=\"" + Matcher.quoteReplacement(directory.toString()) + "\"/>"));
  }

  Configuration withOnlyOpenWire() {
    return new Configuration(CONNECTOR_OFF.matcher(text).replaceAll(""));
  }

  /** Only this user can connect. */
  Configuration withLogin(String user, String password) {
    String plugins =
        """
        <plugins><simpleAuthenticationPlugin><users>
          <authenticationUser username="%s" password="%s" groups="users"/>
        </users></simpleAuthenticationPlugin></plugins>
        """
            .formatted(user, password);
    return new Configuration(text.replace("</broker>", plugins + "</broker>"));
  }

  Configuration withMonitorPort(int port) {
    return new Configuration(
        text.replace("LEVEE_MONITOR_ADDRESS:", "LEVEE_MONITOR_ADDRESS:" + port));
  }

  /** Turns off Nagle's algorithm for AMQP, which would delay every transaction. */
  Configuration withAmqpNoDelay() {
    return new Configuration(
        text.replaceAll("(amqp://[^\"]+)", "$1&amp;transport.tcpNoDelay=true"));
  }

  /** All connectors listen on this machine only, on free ports. */
  Configuration onFreeLocalPorts() {
    return new Configuration(ADDRESS.matcher(text).replaceAll("127.0.0.1:0"));
  }
}
