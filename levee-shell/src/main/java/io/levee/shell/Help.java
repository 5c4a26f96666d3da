package io.levee.shell;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;

/** {@code HELP}: the forms of all statements, or of those that contain {@code word}. */
record Help(String word) implements Statement.ForAnyone {

  static final String FIELD = "help";

  private static final String FORMS =
      """
      DEFINE NAMESPACE | DATABASE | COLLECTION [IF NOT EXISTS] name
      USE NAMESPACE | DATABASE name
      DROP NAMESPACE | DATABASE | COLLECTION | TOPIC [IF EXISTS] name
      DEFINE | ALTER TOPIC t [RETAIN 7d] [RETAIN BYTES 1gb] [RETAIN MESSAGES n] [MAX BYTES 64kb] \
      [DEDUPLICATE 5m ON field] [COMPACT ON field [AFTER 1h] [TOMBSTONES 7d]] [PUBLIC RATE n PER 1m]
      CREATE t[:'identity'] = value [DELAY 10m]
      INSERT INTO t value, ... [DELAY 10m]
      INSERT INTO t (field, ...) VALUES (value, ...), ... [DELAY 10m]
      READ FROM t [FOR CONSUMER 'name'] [AFTER position] [LIMIT n]
      DEFINE | ALTER GROUP 'g' ON TOPIC t ACK DEADLINE 30s [IN FLIGHT n] [DELIVERIES n] \
      [DEAD LETTER TO t] [BACKOFF 1s, ...]
      ALTER GROUP 'g' ON TOPIC t START AT position
      ACK t FOR CONSUMER 'g' AT position, ...
      NACK t FOR CONSUMER 'g' AT position, ... [DELAY 10s]
      DROP GROUP | CONSUMER [IF EXISTS] 'name' ON TOPIC t
      DEFINE TOPIC CONSUMER n FROM t GROUP 'g' INTO c IDENTITY field [MAP field AS field, ...] \
      [ON FAILURE STOP | QUARANTINE] [PARALLELISM n]
      DROP TOPIC CONSUMER [IF EXISTS] n
      SELECT * FROM c[:'identity'] [LIMIT n]
      UPDATE | UPSERT c:'identity' = value
      UPDATE | UPSERT c:'identity' SET field = value, ...
      DELETE c:'identity'
      INFO FOR DATABASE | TOPIC t
      BEGIN | COMMIT | ROLLBACK | CANCEL [TRANSACTION]
      A value is JSON, UUID '123e4567-e89b-12d3-a456-426614174000' or BYTES '00ff'
      HELP [word]
      """;

  @Override
  public ObjectNode run(Session session) {
    ObjectNode answer = Json.object();
    ArrayNode forms = answer.putArray(FIELD);
    String keyword = word.toUpperCase(Locale.ROOT);
    FORMS.lines().filter(form -> form.contains(keyword)).forEach(forms::add);
    if (forms.isEmpty()) {
      throw Refusal.WRONG_OPTION.because(
          "No statement contains the word %s. Run HELP to list them all."
              .formatted(ErrorText.abbreviated(word)));
    }
    return answer;
  }
}
