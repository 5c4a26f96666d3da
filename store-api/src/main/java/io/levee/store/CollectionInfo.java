package io.levee.store;

/**
 * What the store knows of a collection, as of one committed state.
 *
 * @param name its name: any text of at least one character, up to the store's limit of names
 * @param count how many items it holds, exactly
 * @param bytes the bytes of their keys and values, exactly
 */
public record CollectionInfo(String name, long count, long bytes) {
  public CollectionInfo {
    if (name.isEmpty() || !Unicode.isValid(name)) {
      throw new IllegalArgumentException(
          "A collection name must be non-empty, valid Unicode text, not '" + name + "'");
    }
  }
}
