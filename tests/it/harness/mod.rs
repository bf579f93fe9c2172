//! Tests the tools of other tests: the lists of tests, the checks of `tests/faults`, and the fuzz targets.

mod faults_checker;
mod faults_room_view;
mod fuzz_seeds;
/// The checks that the fault tests use (`tests/faults`). Tests in this crate run them on made-up histories.
#[allow(dead_code)]
#[path = "../../faults/judge/mod.rs"]
mod judge;
mod test_lists;
