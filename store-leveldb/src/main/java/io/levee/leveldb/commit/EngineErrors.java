package io.levee.leveldb.commit;

import io.levee.engine.EngineException;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;

/** Translates engine exceptions into store exceptions, and keeps their messages. */
public final class EngineErrors {

  private EngineErrors() {}

  public static StoreException of(EngineException e) {
    Code code =
        switch (e.code()) {
          case CLOSED -> Code.STORE_CLOSED;
          case FAILED -> Code.STORE_FAILED;
          case TAKEN_OVER -> Code.TAKEN_OVER;
          case DISK_FULL -> Code.DISK_FULL;
          case LOCKED -> Code.DIRECTORY_LOCKED;
          case DIRECTORY -> Code.DIRECTORY_UNUSABLE;
          case CORRUPT -> Code.CORRUPT;
          case NATIVE_LIBRARY -> Code.NATIVE_LIBRARY;
          case READ_ONLY -> Code.READ_ONLY;
          case MISUSE ->
              throw new IllegalStateException(
                  "Internal error: invalid call to the storage engine", e);
        };
    return new StoreException(code, e.detail(), e);
  }
}
