//! A helper for locking a mutex. Before you nest two locks, read their order in `docs/dev/LOCKS.md`.

use std::sync::{Mutex, MutexGuard, PoisonError};

/// Takes a lock, even if a thread has panicked while it held the lock (which "poisons" it). Ignoring the poison is
/// safe, because all data under a lock is consistent after every statement.
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
