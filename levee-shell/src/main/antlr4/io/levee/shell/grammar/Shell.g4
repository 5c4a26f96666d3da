/** The statements of the shell. Words may be written in either case, names are as they are written. */
grammar Shell;

options { caseInsensitive = true; }

statement : command SEMICOLON EOF ;

command
  : BEGIN TRANSACTION?                                                        # begin
  | COMMIT TRANSACTION?                                                       # commit
  | (CANCEL | ROLLBACK) TRANSACTION?                                          # cancel
  | USE NAMESPACE name                                                        # useNamespace
  | USE DATABASE name                                                         # useDatabase
  | DEFINE NAMESPACE ifAbsent? name                                           # defineNamespace
  | DEFINE DATABASE ifAbsent? name                                            # defineDatabase
  | DEFINE COLLECTION ifAbsent? table                                         # defineCollection
  | DEFINE TOPIC ifAbsent? table topicOption*                                 # defineTopic
  | DEFINE GROUP ifAbsent? consumer ON TOPIC table groupOption*               # defineGroup
  | DEFINE TOPIC CONSUMER ifAbsent? name FROM source=table GROUP consumer INTO target=table
      IDENTITY field (MAP mapping (COMMA mapping)*)? (ON FAILURE onFailure=(STOP | QUARANTINE))?
      (PARALLELISM number)?                                                   # defineTopicConsumer
  | ALTER TOPIC table topicOption*                                            # alterTopic
  | ALTER GROUP consumer ON TOPIC table START AT number                       # startGroup
  | ALTER GROUP consumer ON TOPIC table groupOption+                          # alterGroup
  | DROP NAMESPACE ifPresent? name ifPresent?                                 # dropNamespace
  | DROP DATABASE ifPresent? name ifPresent?                                  # dropDatabase
  | DROP COLLECTION ifPresent? table ifPresent?                               # dropCollection
  | DROP TOPIC ifPresent? table ifPresent?                                    # dropTopic
  | DROP GROUP ifPresent? consumer ON TOPIC table ifPresent?                  # dropGroup
  | DROP CONSUMER ifPresent? consumer ON TOPIC table ifPresent?               # dropReader
  | DROP TOPIC CONSUMER ifPresent? name ifPresent?                            # dropTopicConsumer
  | CREATE table (COLON identity)? EQUALS value delay?                        # create
  | INSERT INTO table value (COMMA value)* delay?                             # insertObjects
  | INSERT INTO table OPEN field (COMMA field)* CLOSE VALUES tuple (COMMA tuple)* delay?  # insertTuples
  | UPDATE record change                                                      # update
  | UPSERT record change                                                      # upsert
  | DELETE record                                                             # delete
  | SELECT STAR FROM table (COLON identity)? (LIMIT number)?                  # select
  | READ FROM table (FOR CONSUMER consumer)? (AFTER after=number)? (LIMIT limit=number)?  # read
  | ACK table FOR CONSUMER consumer AT number (COMMA number)*                 # acknowledge
  | NACK table FOR CONSUMER consumer AT number (COMMA number)* delay?             # retry
  | INFO FOR TOPIC table                                                      # infoForTopic
  | INFO FOR DATABASE                                                         # infoForDatabase
  | HELP name?                                                                # help
  ;

delay : DELAY duration ;
ifAbsent : IF NOT EXISTS ;
ifPresent : IF EXISTS ;

topicOption
  : RETAIN duration                                                           # retainTime
  | RETAIN BYTES size                                                         # retainBytes
  | RETAIN MESSAGES number                                                    # retainMessages
  | MAX BYTES size                                                            # maxBytes
  | DEDUPLICATE duration (ON field)?                                          # deduplicate
  | COMPACT ON field (AFTER lag=duration)? (TOMBSTONES tombstones=duration)?  # compact
  | PUBLIC RATE number PER duration                                           # publicRate
  ;

groupOption
  : ACK DEADLINE duration                                                     # ackDeadline
  | DELIVERIES number                                                         # deliveries
  | IN FLIGHT number                                                          # inFlight
  | DEAD LETTER TO table                                                      # deadLetter
  | BACKOFF duration (COMMA duration)*                                        # backoff
  ;

mapping : from=field AS to=field ;

change
  : EQUALS value                                                              # replace
  | SET assignment (COMMA assignment)*                                        # set
  ;
assignment : field EQUALS value ;

record : table COLON identity ;
identity : STRING | NUMBER | name ;
tuple : OPEN value (COMMA value)* CLOSE ;

/** A quoted name is that of the store itself, whatever the database. */
table : name | QUOTED ;
consumer : STRING | name ;
field : STRING | name ;
number : NUMBER ;
size : NUMBER unit=(SIZE_UNIT | MINUTES)? ;
duration : NUMBER unit=(MILLISECONDS | SECONDS | MINUTES | HOURS | DAYS | WEEKS) ;

/** JSON, also with simple quotes, and without any around the names of fields. */
value
  : LEFT_BRACE (member (COMMA member)*)? RIGHT_BRACE
  | LEFT_BRACKET (value (COMMA value)*)? RIGHT_BRACKET
  | STRING
  | NUMBER
  | TRUE
  | FALSE
  | NULL
  | type=(UUID | BYTES) STRING
  ;
member : field COLON value ;

/** A word of the language is a name where nothing else can stand. */
name : NAME | word ;
word
  : ACK | AFTER | ALTER | AS | AT | BACKOFF | BEGIN | BYTES | CANCEL | COLLECTION | COMMIT | COMPACT | CONSUMER | CREATE
  | DATABASE | DEAD | DEADLINE | DEDUPLICATE | DEFINE | DELAY | DELETE | DELIVERIES | DROP | EXISTS | FAILURE | FALSE | FLIGHT | FOR
  | FROM | GROUP | IDENTITY | IF | IN | INFO | INSERT | INTO | LETTER | LIMIT | MAP | MAX | MESSAGES | NACK | NAMESPACE
  | NOT | NULL | ON | PARALLELISM | PER | PUBLIC | QUARANTINE | RATE | READ | RETAIN | SELECT | SET | START | STOP | TO
  | TOMBSTONES | TOPIC | TRUE | UPDATE | UPSERT | USE | VALUES
  | HELP | ROLLBACK | TRANSACTION | UUID
  | MILLISECONDS | SECONDS | MINUTES | HOURS | DAYS | WEEKS | SIZE_UNIT
  ;

ACK : 'ACK' ;
AFTER : 'AFTER' ;
ALTER : 'ALTER' ;
AS : 'AS' ;
AT : 'AT' ;
BACKOFF : 'BACKOFF' ;
BEGIN : 'BEGIN' ;
BYTES : 'BYTES' ;
CANCEL : 'CANCEL' ;
COLLECTION : 'COLLECTION' ;
COMMIT : 'COMMIT' ;
COMPACT : 'COMPACT' ;
CONSUMER : 'CONSUMER' ;
CREATE : 'CREATE' ;
DATABASE : 'DATABASE' ;
DEAD : 'DEAD' ;
DEADLINE : 'DEADLINE' ;
DEDUPLICATE : 'DEDUPLICATE' ;
DEFINE : 'DEFINE' ;
DELAY : 'DELAY' ;
DELETE : 'DELETE' ;
DELIVERIES : 'DELIVERIES' ;
DROP : 'DROP' ;
EXISTS : 'EXISTS' ;
FAILURE : 'FAILURE' ;
FLIGHT : 'FLIGHT' ;
FOR : 'FOR' ;
FROM : 'FROM' ;
GROUP : 'GROUP' ;
HELP : 'HELP' ;
IDENTITY : 'IDENTITY' ;
IF : 'IF' ;
IN : 'IN' ;
INFO : 'INFO' ;
INSERT : 'INSERT' ;
INTO : 'INTO' ;
LETTER : 'LETTER' ;
LIMIT : 'LIMIT' ;
MAP : 'MAP' ;
MAX : 'MAX' ;
MESSAGES : 'MESSAGES' ;
NACK : 'NACK' ;
NAMESPACE : 'NAMESPACE' ;
NOT : 'NOT' ;
ON : 'ON' ;
PARALLELISM : 'PARALLELISM' ;
PER : 'PER' ;
PUBLIC : 'PUBLIC' ;
QUARANTINE : 'QUARANTINE' ;
RATE : 'RATE' ;
READ : 'READ' ;
RETAIN : 'RETAIN' ;
ROLLBACK : 'ROLLBACK' ;
SELECT : 'SELECT' ;
SET : 'SET' ;
START : 'START' ;
STOP : 'STOP' ;
TO : 'TO' ;
TOMBSTONES : 'TOMBSTONES' ;
TOPIC : 'TOPIC' ;
TRANSACTION : 'TRANSACTION' ;
UPDATE : 'UPDATE' ;
UPSERT : 'UPSERT' ;
USE : 'USE' ;
UUID : 'UUID' ;
VALUES : 'VALUES' ;

MILLISECONDS : 'ms' ;
SECONDS : 's' ;
MINUTES : 'm' ;
HOURS : 'h' ;
DAYS : 'd' ;
WEEKS : 'w' ;
SIZE_UNIT : [kmgt] 'i'? 'b'? | 'b' ;

TRUE options { caseInsensitive = false; } : 'true' ;
FALSE options { caseInsensitive = false; } : 'false' ;
NULL options { caseInsensitive = false; } : 'null' ;

SEMICOLON : ';' ;
COMMA : ',' ;
COLON : ':' ;
EQUALS : '=' ;
STAR : '*' ;
OPEN : '(' ;
CLOSE : ')' ;
LEFT_BRACE : '{' ;
RIGHT_BRACE : '}' ;
LEFT_BRACKET : '[' ;
RIGHT_BRACKET : ']' ;

NUMBER : '-'? ('0' | [1-9] [0-9]*) ('.' [0-9]+)? ('e' [+-]? [0-9]+)? ;
STRING : '\'' (ESCAPE | ~['\\])* '\'' | '"' (ESCAPE | ~["\\])* '"' ;
QUOTED : '`' ~'`'* '`' ;

/** A quote that is never closed takes the rest of the input, so that none of it runs. */
UNCLOSED : ('\'' (ESCAPE | ~['\\])* '\\'? | '"' (ESCAPE | ~["\\])* '\\'? | '`' ~'`'*) EOF ;

NAME : [\p{L}_$] [\p{L}\p{Nd}_$]* ;

SPACE : [ \t\r\n\u00A0\uFEFF]+ -> channel(HIDDEN) ;
COMMENT : '--' ~[\r\n]* -> channel(HIDDEN) ;

/** Whatever else there is; so the lexer always goes on, and the parser tells. */
OTHER : . ;

fragment ESCAPE : '\\' . ;
