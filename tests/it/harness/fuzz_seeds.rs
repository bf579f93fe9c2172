//! Runs the fuzz targets on their seeds, which include each input that has once failed.

#[path = "../../fuzz/targets/mod.rs"]
mod targets;

use std::fs;

#[test]
fn each_seed_passes_its_fuzz_target() {
    let mut failed = Vec::new();
    for folder in fs::read_dir("tests/fuzz/seeds")
        .unwrap()
        .map(Result::unwrap)
    {
        let target = targets::named(folder.file_name().to_str().unwrap());
        for seed in fs::read_dir(folder.path()).unwrap().map(Result::unwrap) {
            let input = fs::read(seed.path()).unwrap();
            if std::panic::catch_unwind(|| target(&input)).is_err() {
                failed.push(seed.path());
            }
        }
    }
    assert!(failed.is_empty(), "{failed:#?}");
}
