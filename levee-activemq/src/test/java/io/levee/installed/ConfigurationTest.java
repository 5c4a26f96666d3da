package io.levee.installed;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.LeveePersistenceAdapter;
import java.beans.Introspector;
import java.beans.PropertyDescriptor;
import java.io.IOException;
import java.io.StringReader;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.w3c.dom.Attr;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

/** The configuration explains the settings that there are, and no others. */
final class ConfigurationTest {

  /** Set by the broker itself when it starts. */
  private static final Set<String> SET_BY_THE_BROKER =
      Set.of("brokerName", "brokerService", "scheduledThreadPoolExecutor", "usageManager");

  private static final Pattern TABLE_ROW = Pattern.compile("(?m)^\\| `(\\w+)` \\| `?([^`|]+)");

  private static final String CONNECTOR_LIMITS =
      "?maximumConnections=1000&wireFormat.maxFrameSize=10485760";

  private static Archive zip;
  private static Configuration replicated;

  @BeforeAll
  static void readZip() throws IOException {
    zip = Zip.BROKER_REPLICATION.read();
    replicated = Configuration.replicated(zip);
  }

  private static NodeList select(Configuration configuration, String path) throws Exception {
    InputSource source = new InputSource(new StringReader(configuration.text()));
    return (NodeList)
        XPathFactory.newInstance()
            .newXPath()
            .evaluate(
                path,
                DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(source),
                XPathConstants.NODESET);
  }

  /** The properties of the adapter in {@code configuration}, and their values. */
  private static Map<String, String> settings(Configuration configuration) throws Exception {
    NodeList properties = select(configuration, "//persistenceAdapter/bean/property");
    Map<String, String> settings = new TreeMap<>();
    for (int index = 0; index < properties.getLength(); index++) {
      Element property = (Element) properties.item(index);
      settings.put(property.getAttribute("name"), property.getAttribute("value"));
    }
    return settings;
  }

  @Test
  void itExplainsEverySettingOfTheAdapterAndNoOther() throws Exception {
    List<String> setters =
        Arrays.stream(
                Introspector.getBeanInfo(LeveePersistenceAdapter.class).getPropertyDescriptors())
            .filter(property -> property.getWriteMethod() != null)
            .map(PropertyDescriptor::getName)
            .filter(name -> !SET_BY_THE_BROKER.contains(name) && !kahaDbAttributes().contains(name))
            .toList();
    Map<String, String> explained = settings(Configuration.released().withEverythingOn());
    explained.putAll(settings(replicated.withEverythingOn()));
    assertThat(explained.keySet()).containsExactlyInAnyOrderElementsOf(setters);
  }

  /**
   * Apart from the cursor and the host, the values are those of ActiveMQ 6.2.8 to 6.3.1, whose file
   * is in no published jar.
   */
  @ParameterizedTest
  @CsvSource({
    "conf/activemq-levee.xml, ${LEVEE_CLIENT_HOST:127.0.0.1}",
    "conf/activemq-replicated.xml, ${LEVEE_CLIENT_HOST:127.0.0.1}",
    "levee/deploy/chart/files/activemq.xml, 0.0.0.0"
  })
  void outsideTheStoreItSetsWhatActiveMqSets(String file, String host) throws Exception {
    Configuration sample =
        new Configuration(
            zip.text(file).replaceAll("(?s)<!-- clientTls.allowPlaintext: (.*?) -->", "$1"));
    String outside = "//broker/*[not(self::persistenceAdapter)]//@*[name() != 'xmlns']";

    assertThat(attributes(sample, outside))
        .containsExactlyInAnyOrder(
            "memoryUsage percentOfJvmHeap=70",
            "storeUsage limit=100 gb",
            "tempUsage limit=50 gb",
            "policyEntry topic=>",
            "constantPendingMessageLimitStrategy limit=1000",
            "managementContext createConnector=false",
            "transportConnector name=openwire",
            "transportConnector uri=tcp://" + host + ":61616" + CONNECTOR_LIMITS,
            "bean class=org.apache.activemq.hooks.SpringContextHook");
    assertThat(attributes(sample.withConnectorsOn(), "//transportConnector/@uri"))
        .allMatch(uri -> uri.contains("://" + host + ":") && uri.endsWith(CONNECTOR_LIMITS));
    assertThat(attributes(sample, "//broker/@schedulerSupport"))
        .containsExactly("broker schedulerSupport=true");
  }

  @Test
  void theEnvironmentCanTurnOnTheHealthEndpoint() throws Exception {
    for (Configuration sample : List.of(Configuration.released(), replicated)) {
      assertThat(settings(sample)).containsEntry("monitorAddress", "${LEVEE_MONITOR_ADDRESS:}");
    }
  }

  private static List<String> attributes(Configuration configuration, String path)
      throws Exception {
    NodeList found = select(configuration, path);
    return IntStream.range(0, found.getLength())
        .mapToObj(index -> (Attr) found.item(index))
        .map(each ->
            each.getOwnerElement().getTagName() + " " + each.getName() + "=" + each.getValue())
        .toList();
  }

  @Test
  void theManualListsEveryKahaDbAttribute() throws Exception {
    assertThat(Archive.released().text("levee/docs/reference/properties.md"))
        .contains(kahaDbAttributes().stream().map(name -> "`" + name + "`").toList());
  }

  /** What the adapter accepts only because KahaDB has it. */
  private static List<String> kahaDbAttributes() {
    Class<?> declaring = LeveePersistenceAdapter.class;
    while (!declaring.getSimpleName().equals("KahaDbAttributes")) {
      declaring = declaring.getSuperclass();
    }
    Stream<String> declared =
        Arrays.stream(declaring.getDeclaredMethods())
            .filter(method -> method.getName().startsWith("set"))
            .filter(method -> !Modifier.isAbstract(method.getModifiers()))
            .map(method -> Introspector.decapitalize(method.getName().substring(3)));
    return Stream.concat(declared, Stream.of("archiveDataLogs", "directoryArchive")).toList();
  }

  /** What is commented out shows the default, and so does the table in properties.md. */
  @Test
  void theManualListsTheSameSettingsWithTheSameDefaults() throws Exception {
    Map<String, String> listed = tableAfter("# ");
    Map<String, String> defaults = settings(Configuration.released().withEverythingOn());
    assertThat(listed.keySet()).containsExactlyInAnyOrderElementsOf(defaults.keySet());
    defaults.keySet().removeAll(settings(Configuration.released()).keySet());
    defaults.remove("index"); // depends on the platform
    defaults.remove("createIfMissing"); // depends on whether the broker has had a store
    defaults.remove("retireCopyFrom"); // unset is neither true nor false
    defaults.replace("copyFromIgnores", "", "none");
    defaults.remove("locker"); // a bean, which has no value to compare
    defaults.remove("storeQuotas"); // a list of beans
    assertThat(listed).containsAllEntriesOf(defaults);
  }

  @Test
  void theManualListsTheReplicationSettingsWithTheSameDefaults() throws Exception {
    Map<String, String> listed = tableAfter("## Replication");
    Map<String, String> defaults = settings(replicated.withEverythingOn());
    defaults.keySet().removeAll(settings(Configuration.released()).keySet());
    assertThat(listed.keySet()).containsExactlyInAnyOrderElementsOf(defaults.keySet());
    defaults.keySet().removeAll(settings(replicated).keySet());
    defaults.remove("replicationBindAddress"); // depends on the peer list
    assertThat(listed).containsAllEntriesOf(defaults);
  }

  /** The properties and their defaults in the first table after {@code heading} in the manual. */
  private static Map<String, String> tableAfter(String heading) throws IOException {
    String manual = Archive.released().text("levee/docs/reference/properties.md");
    assertThat(manual).contains(heading);
    String table = manual.substring(manual.indexOf("| Property |", manual.indexOf(heading)));
    return TABLE_ROW
        .matcher(table.substring(0, table.indexOf("\n\n")))
        .results()
        .collect(toMap(row -> row.group(1), row -> row.group(2).strip()));
  }
}
